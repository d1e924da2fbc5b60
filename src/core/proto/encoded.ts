declare const messageName: unique symbol;

/**
 * An encoded message, branded with its full protobuf name. The brand exists only at compile time, and prevents
 * one type of message from being used as another. A plain Uint8Array is accepted as any type, so that code can
 * still assemble a message from pieces.
 */
export type Encoded<Name extends string> = Uint8Array & { readonly [messageName]?: Name };
