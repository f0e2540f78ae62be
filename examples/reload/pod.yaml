# A server that reads its configuration when it is told to, and a sidecar that tells it: no pod is replaced.
# Take the sidecar into a pod of your own, and change its two variables and its volume.
apiVersion: v1
kind: ConfigMap
metadata: {name: greeter}
data: {greeting: Hello}
---
apiVersion: v1
kind: Pod
metadata: {name: greeter}
spec:
  volumes: [{name: config, configMap: {name: greeter}}]
  initContainers:
  - name: reload
    image: "busybox:1.35"
    restartPolicy: Always
    env:
    - {name: WATCHED, value: /config}
    - {name: URL, value: "http://127.0.0.1:8080/cgi-bin/reload"}
    volumeMounts: [{name: config, mountPath: /config}]
    command:
    - sh
    - -c
    - |
      # The link ..data leads elsewhere whenever the content changes. It posts until that has worked, also once at its start.
      trap exit TERM
      while sleep 1; do
        now=$(readlink "$WATCHED/..data")
        [ "$now" != "$told" ] && timeout 30 wget -qO- --post-data= "$URL" && told=$now
      done
  containers:
  - name: main
    image: "busybox:1.35"
    volumeMounts: [{name: config, mountPath: /config}]
    command:
    - sh
    - -c
    - |
      mkdir -p /tmp/cgi-bin
      printf '#!/bin/sh\ncp /config/greeting /tmp/index.html && echo && echo reloaded\n' >/tmp/cgi-bin/reload
      chmod +x /tmp/cgi-bin/reload
      trap exit TERM
      httpd -f -p 8080 -h /tmp & wait
