about: A node loses power under 500 requests a second, and only those in flight fail.
for: 60s
needs: {nodes: 2}
workload: {manifests: abrupt.yaml}
faults:
  - {do: power-off, at: 1s, every: 20s, for: 3s}
expect:
  ready: deployment/web
  probes: {url: service/web, every: 2ms, budget: 0%, exceptInFlight: true}
