apiVersion: v2
name: quorate
description: An etcd v3.7 cluster that bootstraps itself, replaces lost members, and scales up and down
type: application
version: 0.12.0
appVersion: 0.12.0
kubeVersion: ">=1.27.0-0"
keywords: [etcd]
