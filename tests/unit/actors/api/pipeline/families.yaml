# The IP families of Services. Kubernetes 1.34 answers every row alike, but refuses those that begin with "kinder".
#   cluster: the families of its ranges, which are 10.96.0.0/12 and fd00:96::/112
#   new: of the spec, beside a selector and a port; then `patch` (a merge patch of it) or `put` (another one)
#   gives: ipFamilyPolicy, ipFamilies and the families of clusterIPs;  says: a part of the refusal
- {rule: one family by default, cluster: 4 6, new: {}, gives: SingleStack 4 4}
- {rule: which is the primary, cluster: 6 4, new: {}, gives: SingleStack 6 6}
- {rule: or the only one, cluster: "6", new: {}, gives: SingleStack 6 6}
- {rule: the other on request, cluster: 4 6, new: {ipFamilies: [IPv6]}, gives: SingleStack 6 6}
- {rule: or by its address, cluster: 4 6, new: {clusterIP: "fd00:96::50"}, gives: SingleStack 6 6}
- {rule: both where preferred, cluster: 4 6, new: {ipFamilyPolicy: PreferDualStack}, gives: PreferDualStack 46 46}
- rule: both in the cluster's order
  cluster: 6 4
  new: {ipFamilyPolicy: RequireDualStack}
  gives: RequireDualStack 64 64
- rule: both in the Service's order
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, ipFamilies: [IPv6]}
  gives: PreferDualStack 64 64
- rule: one address is wished for, the other drawn
  cluster: 4 6
  new: {ipFamilyPolicy: RequireDualStack, clusterIP: "fd00:96::51"}
  gives: RequireDualStack 64 64
- rule: both are wished for
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, clusterIP: 10.96.0.52, clusterIPs: [10.96.0.52, "fd00:96::52"]}
  gives: PreferDualStack 46 46
- {rule: a preference yields, cluster: "4", new: {ipFamilyPolicy: PreferDualStack}, gives: PreferDualStack 4 4}
- rule: a requirement does not
  cluster: "4"
  new: {ipFamilyPolicy: RequireDualStack}
  says: 'spec.ipFamilyPolicy: Invalid value: "RequireDualStack": this cluster is not configured for dual-stack services'
- rule: kinder to who only prefers a second family
  cluster: "4"
  new: {ipFamilyPolicy: PreferDualStack, ipFamilies: [IPv4, IPv6]}
  put: {ipFamilyPolicy: PreferDualStack, ipFamilies: [IPv4, IPv6]}
  gives: PreferDualStack 4 4
- {rule: an address needs its family, cluster: "6", new: {clusterIP: 10.96.0.53}, says: IPv4 is not configured on this cluster}
- rule: two families need a policy
  cluster: 4 6
  new: {ipFamilies: [IPv4, IPv6]}
  says: when multiple IP families are specified
- rule: so do two addresses
  cluster: 4 6
  new: {clusterIP: 10.96.0.54, clusterIPs: [10.96.0.54, "fd00:96::54"]}
  says: must be 'RequireDualStack' or 'PreferDualStack' when multiple cluster IPs are specified
- rule: two addresses differ in their family
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, clusterIP: 10.96.0.55, clusterIPs: [10.96.0.55, 10.96.0.56]}
  says: may specify no more than one IP for each IP family
- rule: there is no third
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, clusterIP: 10.96.0.55, clusterIPs: [10.96.0.55, "fd00:96::55", 10.96.0.56]}
  says: may only hold up to 2 values
- rule: the second is an address
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, clusterIP: 10.96.0.55, clusterIPs: [10.96.0.55, None]}
  says: 'spec.clusterIPs[1]: Invalid value: "None": must be a valid IP address'
- rule: an address is of the family at its place
  cluster: 4 6
  new: {ipFamilies: [IPv6], clusterIP: 10.96.0.57}
  says: expected an IPv6 value as indicated by `ipFamilies[0]`
- rule: a wish lies in the range
  cluster: 4 6
  new: {clusterIP: "fd00:97::1"}
  says: "failed to allocate IP fd00:97::1"
- {rule: and is not its first, cluster: 4 6, new: {clusterIP: "fd00:96::"}, says: "failed to allocate IP fd00:96::"}
- {rule: IPv4 has a broadcast address, cluster: 4 6, new: {clusterIP: 10.111.255.255}, says: failed to allocate IP}
- {rule: IPv6 has none, cluster: 4 6, new: {clusterIP: "fd00:96::ffff"}, gives: SingleStack 6 6}
# headless and ExternalName
- {rule: headless, cluster: 4 6, new: {clusterIP: None}, gives: SingleStack 4 -}
- rule: headless with both
  cluster: 6 4
  new: {clusterIP: None, ipFamilyPolicy: PreferDualStack}
  gives: PreferDualStack 64 -
- {rule: headless with a missing family, cluster: "4", new: {clusterIP: None, ipFamilies: [IPv6]}, says: not configured}
- rule: without a selector it has both anywhere
  cluster: "4"
  new: {clusterIP: None, selector: null}
  gives: RequireDualStack 46 -
- rule: or any one
  cluster: "4"
  new: {clusterIP: None, selector: null, ipFamilyPolicy: SingleStack, ipFamilies: [IPv6]}
  gives: SingleStack 6 -
- rule: None stands alone
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, clusterIP: None, clusterIPs: [None, "fd00:96::58"]}
  says: "'None' must be the first and only value"
- rule: headless may change its family
  cluster: 4 6
  new: {clusterIP: None}
  patch: {ipFamilies: [IPv6]}
  gives: SingleStack 6 -
- rule: and loses it with a manifest that names none
  cluster: 6 4
  new: {clusterIP: None, ipFamilies: [IPv4]}
  put: {}
  gives: SingleStack 6 -
- rule: but keeps its policy
  cluster: 4 6
  new: {clusterIP: None, ipFamilyPolicy: PreferDualStack, ipFamilies: [IPv6]}
  put: {}
  gives: PreferDualStack 46 -
- {rule: an ExternalName has none, cluster: 4 6, new: {type: ExternalName, externalName: a.test}, gives: "  "}
- rule: kinder to one that names a family
  cluster: 4 6
  new: {type: ExternalName, externalName: a.test, ipFamilies: [IPv4]}
  gives: "  "
- rule: it may not name a cluster IP
  cluster: 4 6
  new: {type: ExternalName, externalName: a.test}
  patch: {clusterIP: 10.96.0.50}
  says: 'spec.clusterIPs: Forbidden: may not be set for ExternalName services'
- rule: kinder to one that names a policy
  cluster: 4 6
  new: {type: ExternalName, externalName: a.test, ipFamilyPolicy: SingleStack}
  gives: "  "
- rule: who becomes one gives both back
  cluster: 4 6
  new: {ipFamilyPolicy: RequireDualStack}
  patch: {type: ExternalName, externalName: a.test}
  gives: "  "
- rule: who ceases to be one gets both
  cluster: 4 6
  new: {type: ExternalName, externalName: a.test}
  patch: {type: ClusterIP, externalName: null, ipFamilyPolicy: PreferDualStack}
  gives: PreferDualStack 46 46
# a second family comes and goes
- rule: the policy adds it
  cluster: 4 6
  new: {}
  patch: {ipFamilyPolicy: PreferDualStack}
  gives: PreferDualStack 46 46
- rule: with a wish
  cluster: 4 6
  new: {clusterIP: 10.96.0.59}
  patch: {ipFamilyPolicy: RequireDualStack, clusterIPs: [10.96.0.59, "fd00:96::59"]}
  gives: RequireDualStack 46 46
- rule: a family alone does not
  cluster: 4 6
  new: {}
  patch: {ipFamilies: [IPv4, IPv6]}
  says: when multiple IP families
- rule: the policy takes it away
  cluster: 6 4
  new: {ipFamilyPolicy: RequireDualStack}
  patch: {ipFamilyPolicy: SingleStack}
  gives: SingleStack 6 6
- rule: a shorter list of families does not
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack}
  patch: {ipFamilies: [IPv4]}
  says: must be 'SingleStack' to release the secondary IP family
- rule: nor one of addresses
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, clusterIP: 10.96.0.60}
  patch: {clusterIPs: [10.96.0.60]}
  says: must be 'SingleStack' to release the secondary cluster IP
- rule: the second address stays
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, clusterIP: 10.96.0.61, clusterIPs: [10.96.0.61, "fd00:96::61"]}
  patch: {clusterIPs: [10.96.0.61, "fd00:96::62"]}
  says: may not change once set
- rule: the primary family stays
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack}
  patch: {ipFamilies: [IPv6, IPv4]}
  says: expected an IPv6 value
- rule: the first address stays
  cluster: 4 6
  new: {clusterIP: 10.96.0.63}
  patch: {clusterIP: 10.96.0.64}
  says: may not change
- rule: who knows no families loses none
  cluster: 4 6
  new: {ipFamilyPolicy: RequireDualStack}
  put: {}
  gives: RequireDualStack 46 46
- rule: nor by a change of type
  cluster: 4 6
  new: {ipFamilyPolicy: PreferDualStack, ipFamilies: [IPv6]}
  patch: {type: NodePort}
  gives: PreferDualStack 64 64
- rule: a manifest that says SingleStack is enough
  cluster: 4 6
  new: {ipFamilyPolicy: RequireDualStack}
  put: {ipFamilyPolicy: SingleStack}
  gives: SingleStack 4 4
