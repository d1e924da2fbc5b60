;; CRC-32C by tables, for crc32c.ts: sixteen bytes a step, and then single bytes.
;;
;; The first page holds 16 tables of 256 words, each 0x400 bytes long. Table n gives the sum of a byte that
;; is followed by n zeros, so the sum of sixteen bytes is the XOR of one lookup in each table. A lookup
;; shifts its byte to bits 2 to 9 and masks it with 0x3fc, which gives the offset of its word in the table.
(module
  (memory (export "memory") 2)

  ;; Continues $crc over the bytes from $at to $end, and does not invert it. $word is only a variable.
  (func (export "run") (param $crc i32) (param $at i32) (param $end i32) (param $word i32) (result i32)
    (block $done
      (loop $next
        (br_if $done (i32.gt_u (i32.add (local.get $at) (i32.const 16)) (local.get $end)))

        (local.set $word (i32.xor (i32.load offset=0 align=1 (local.get $at)) (local.get $crc)))
        (i32.load offset=0x3c00 (i32.and (i32.shl (local.get $word) (i32.const 2)) (i32.const 0x3fc)))
        (i32.load offset=0x3800 (i32.and (i32.shr_u (local.get $word) (i32.const 6)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x3400 (i32.and (i32.shr_u (local.get $word) (i32.const 14)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x3000 (i32.and (i32.shr_u (local.get $word) (i32.const 22)) (i32.const 0x3fc))) i32.xor

        (local.set $word (i32.load offset=4 align=1 (local.get $at)))
        (i32.load offset=0x2c00 (i32.and (i32.shl (local.get $word) (i32.const 2)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x2800 (i32.and (i32.shr_u (local.get $word) (i32.const 6)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x2400 (i32.and (i32.shr_u (local.get $word) (i32.const 14)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x2000 (i32.and (i32.shr_u (local.get $word) (i32.const 22)) (i32.const 0x3fc))) i32.xor

        (local.set $word (i32.load offset=8 align=1 (local.get $at)))
        (i32.load offset=0x1c00 (i32.and (i32.shl (local.get $word) (i32.const 2)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x1800 (i32.and (i32.shr_u (local.get $word) (i32.const 6)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x1400 (i32.and (i32.shr_u (local.get $word) (i32.const 14)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x1000 (i32.and (i32.shr_u (local.get $word) (i32.const 22)) (i32.const 0x3fc))) i32.xor

        (local.set $word (i32.load offset=12 align=1 (local.get $at)))
        (i32.load offset=0x0c00 (i32.and (i32.shl (local.get $word) (i32.const 2)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x0800 (i32.and (i32.shr_u (local.get $word) (i32.const 6)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x0400 (i32.and (i32.shr_u (local.get $word) (i32.const 14)) (i32.const 0x3fc))) i32.xor
        (i32.load offset=0x0000 (i32.and (i32.shr_u (local.get $word) (i32.const 22)) (i32.const 0x3fc))) i32.xor

        (local.set $crc)
        (local.set $at (i32.add (local.get $at) (i32.const 16)))
        (br $next)))

    (block $done
      (loop $next
        (br_if $done (i32.ge_u (local.get $at) (local.get $end)))
        (local.set $word (i32.xor (local.get $crc) (i32.load8_u (local.get $at))))
        (i32.load offset=0x0000 (i32.and (i32.shl (local.get $word) (i32.const 2)) (i32.const 0x3fc)))
        (local.set $crc (i32.xor (i32.shr_u (local.get $crc) (i32.const 8))))
        (local.set $at (i32.add (local.get $at) (i32.const 1)))
        (br $next)))

    (local.get $crc)))
