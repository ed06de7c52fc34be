apiVersion: v2
name: quorate
description: A replicated log cluster that speaks the Apache Kafka protocol
type: application
version: 0.4.0
appVersion: 0.4.0
