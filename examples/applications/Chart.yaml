apiVersion: v2
name: shop
description: A web tier, Redis, PostgreSQL and a collector of logs; one release in a namespace
version: 1.0.0
kubeVersion: ">=1.30.0-0"
