providers:
  - issuer: http://127.0.0.1:39569
    audiences: [quorate-prod]
    name: { claim: email, prefix: "sso/" }
    login: { clientId: quorate-prod, scopes: [email, offline_access] }
