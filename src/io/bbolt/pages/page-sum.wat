;; The inner loop of page-sum.ts. The memory begins with the four lanes, and the words follow them.
(module
  (memory (export "memory") 1)

  ;; Mixes the words from $at to $end into the lanes. The range is a positive multiple of 16 bytes.
  (func (export "run") (param $at i32) (param $end i32)
    (local $a i32) (local $b i32) (local $c i32) (local $d i32)
    (local.set $a (i32.load (i32.const 0)))
    (local.set $b (i32.load (i32.const 4)))
    (local.set $c (i32.load (i32.const 8)))
    (local.set $d (i32.load (i32.const 12)))
    (loop $next
      (local.set $a (i32.mul (i32.xor (local.get $a) (i32.load offset=0 (local.get $at))) (i32.const 0x9e3779b1)))
      (local.set $a (i32.xor (local.get $a) (i32.shr_u (local.get $a) (i32.const 15))))
      (local.set $b (i32.mul (i32.xor (local.get $b) (i32.load offset=4 (local.get $at))) (i32.const 0x85ebca77)))
      (local.set $b (i32.xor (local.get $b) (i32.shr_u (local.get $b) (i32.const 13))))
      (local.set $c (i32.mul (i32.xor (local.get $c) (i32.load offset=8 (local.get $at))) (i32.const 0xc2b2ae3d)))
      (local.set $c (i32.xor (local.get $c) (i32.shr_u (local.get $c) (i32.const 16))))
      (local.set $d (i32.mul (i32.xor (local.get $d) (i32.load offset=12 (local.get $at))) (i32.const 0x9e3779b1)))
      (local.set $d (i32.xor (local.get $d) (i32.shr_u (local.get $d) (i32.const 14))))
      (local.set $at (i32.add (local.get $at) (i32.const 16)))
      (br_if $next (i32.lt_u (local.get $at) (local.get $end))))
    (i32.store (i32.const 0) (local.get $a))
    (i32.store (i32.const 4) (local.get $b))
    (i32.store (i32.const 8) (local.get $c))
    (i32.store (i32.const 12) (local.get $d))))
