- key: binary
  value: /wAB
  base64:
    - value
- key: full/1
  value: a
- key: full/2
  value: b
- key: key/0
  value: 值-18
- key: key/1
  value: 值-20
- key: key/2
  value: 值-11
- key: key/3
  value: 值-12
- key: key/4
  value: 值-13
- key: key/6
  value: 值-15
- key: key/7
  value: 值-16
- key: key/8
  value: 值-17
- key: leased
  value: x
  lease: 0168a2fd3a11ebd9
- key: lines
  value: |-
    a,"b"
    =c
