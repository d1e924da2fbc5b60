declare const messageName: unique symbol;

/**
 * The bytes of one type of message, by its full protobuf name. The name exists only for the compiler, which
 * refuses the bytes of another type. Plain bytes pass for any type, so code may still splice a message.
 */
export type Encoded<Name extends string> = Uint8Array & { readonly [messageName]?: Name };
