// io/dns: looks up service records and addresses as Go's resolver does, with the search list of resolv.conf.
export { nodeResolver, type Resolver } from "./node-resolver.ts";
export {
  type DiscoveredEndpoint,
  discoverEndpoints,
  discoverServices,
} from "./client-endpoints.ts";
