import { must } from '../../lib/assert.js';
import type { ClientCredentials } from '../../model/access/credentials.js';
import { parseAddresses } from '../endpoint/address.js';
import { Endpoint } from '../endpoint/endpoint.js';

/** Returns the endpoint of a command with `--host HOST`. */
export function endpointAt(host: string): Endpoint {
  const credentials = (): ClientCredentials => must<ClientCredentials>(undefined, 'credentials');
  const target = { addresses: parseAddresses(host, '--host'), source: '--host', getCredentials: credentials };
  return new Endpoint(target, { env: {}, err: () => undefined });
}
