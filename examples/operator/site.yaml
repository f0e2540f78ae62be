apiVersion: web.example.com/v1
kind: Site
metadata: {name: shop}
spec: {image: "hello:1", host: shop.example.com}
