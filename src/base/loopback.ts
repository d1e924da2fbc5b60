// Addresses that only this machine can reach.

/** `host` is written as in a URL, with brackets around IPv6. */
export const isLoopbackHost = (host: string): boolean =>
  /^(localhost|\[::1\]|127(\.(25[0-5]|2[0-4]\d|1?\d?\d)){3})$/i.test(host);

interface LoopbackAddress {
  readonly host: string;
  readonly port: number;
}

/** Reads `HOST:PORT` or `PORT`. Undefined for anything else, and for a host that is not loopback. */
export function parseLoopbackAddress(text: string): LoopbackAddress | undefined {
  const [, host = "127.0.0.1", port] =
    /^(?:http:\/\/)?(?:(.+):)?(\d+)\/?$/i.exec(text.trim()) ?? [];
  return isLoopbackHost(host) && Number(port) <= 0xffff ? { host, port: Number(port) } : undefined;
}
