// The declarations of aws4fetch name these types of the browser, which Node's types do not make global.
type HeadersInit = NonNullable<RequestInit["headers"]>;
type BodyInit = NonNullable<RequestInit["body"]>;
