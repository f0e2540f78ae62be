apiVersion: example.org/v1
kind: Boat
metadata: { name: gull }
spec: { harbour: <b>Hamburg</b> }
