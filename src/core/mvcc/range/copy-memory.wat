;; The memory of copy-memory.ts, and the one instruction that JavaScript lacks.
(module
  (memory (export "memory") 1)

  (func (export "run") (param $to i32) (param $from i32) (param $length i32)
    (memory.copy (local.get $to) (local.get $from) (local.get $length))))
