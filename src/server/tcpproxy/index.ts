// server/tcpproxy: `etcd gateway`, which forwards TCP connections round-robin to members (etcd's
// proxy/tcpproxy). It never inspects the traffic. Its only state is which endpoints were recently
// unreachable.
export { runGateway } from "./gateway-command.ts";
export { runProxyCommand } from "./proxy-command.ts";
export { type Discovery, discoveryOf, proxyEndpoints } from "./discovery.ts";
