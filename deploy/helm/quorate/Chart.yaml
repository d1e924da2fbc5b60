apiVersion: v2
name: quorate
description: An etcd v3.7 cluster that founds, refills and resizes itself
type: application
version: 0.3.0-dev
appVersion: 0.3.0-dev
kubeVersion: ">=1.27.0-0"
keywords: [etcd]
