;; The loop of crc32c-fold.ts, which explains the method.
(module
  (memory (export "memory") 2)

  ;; XORs five vectors of the window into the vector at $target, and moves both on until $window is at $end.
  ;; Each offset is four times an exponent of x^144 + x^54 + x^39 + x^14 + 1.
  (func (export "run") (param $window i32) (param $end i32) (param $target i32)
    (loop $next
      (local.get $target)
      (v128.load align=1 (local.get $target))
      (v128.load offset=576 align=1 (local.get $window)) v128.xor
      (v128.load offset=216 align=1 (local.get $window)) v128.xor
      (v128.load offset=156 align=1 (local.get $window)) v128.xor
      (v128.load offset=56 align=1 (local.get $window)) v128.xor
      (v128.load offset=0 align=1 (local.get $window)) v128.xor
      (v128.store align=1)

      (local.set $target (i32.add (local.get $target) (i32.const 16)))
      (local.set $window (i32.add (local.get $window) (i32.const 16)))
      (br_if $next (i32.gt_u (local.get $end) (local.get $window))))))
