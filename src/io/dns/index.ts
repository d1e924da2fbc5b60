// io/dns: looks up SRV records and addresses as Go's resolver does, using the search list in
// resolv.conf. A lookup whose DNS server does not respond does not delay the lookups of other
// names.
export { isLookupBlocked, lookup, lookupAll, lookupFrom, lookupName, lookupOne } from "./lookup.ts";
export { nodeResolver, type Resolver } from "./node-resolver.ts";
export {
  type DiscoveredEndpoint,
  discoverEndpoints,
  discoverServices,
} from "./client-endpoints.ts";
