import type { NetworkSpecInput } from '../../proto/gen/swarm/v1/NetworkSpec.js';
import { makeNetwork } from '../../proto/objects.js';
import type { NetworkSpec } from '../../proto/types.js';
import { parseWithShape, type JsonShape } from './shape.js';

/** A network as clients of the Docker API request it, and as engines list it. */
export interface DockerNetwork {
  Name?: string;
  Driver?: string;
  Scope?: string;
  EnableIPv6?: boolean;
  Options?: Record<string, string> | null;
  IPAM?: { Driver?: string; Options?: Record<string, string> | null; Config?: DockerSubnet[] | null } | null;
  [field: string]: unknown;
}
interface DockerSubnet {
  Subnet?: string;
  IPRange?: string;
  Gateway?: string;
}

const STRING_MAP: JsonShape = { map: 'string' };
const SUBNET: JsonShape = { fields: { Subnet: 'string', IPRange: 'string', Gateway: 'string' } };
const NEW_NETWORK: JsonShape = {
  fields: {
    Name: 'string',
    Driver: 'string',
    Scope: 'string',
    Labels: STRING_MAP,
    Options: STRING_MAP,
    IPAM: { fields: { Driver: 'string', Options: STRING_MAP, Config: { list: SUBNET } } },
  },
};

/** Parses the body of `POST /networks/create`. Throws REQUEST_UNFIT. */
export const parseNewNetwork = (json: unknown): DockerNetwork => parseWithShape(NEW_NETWORK, json);

export function decodeNetworkSpec({
  Name,
  Labels,
  Driver,
  Options,
  EnableIPv6,
  IPAM,
  ...flags
}: DockerNetwork): NetworkSpec {
  const { Internal, Attachable, Ingress } = flags;
  const input = {
    name: Name,
    labels: Labels ?? {},
    driver_config: { name: Driver || 'overlay', options: Options ?? {} },
    ipv6_enabled: EnableIPv6 === true,
    internal: Internal === true,
    attachable: Attachable === true,
    ingress: Ingress === true,
    ipam: IPAM && {
      ...(IPAM.Driver && { driver: { name: IPAM.Driver, options: IPAM.Options ?? {} } }),
      configs: (IPAM.Config ?? []).map((config) => ({
        subnet: config.Subnet ?? '',
        ip_range: config.IPRange ?? '',
        gateway: config.Gateway ?? '',
      })),
    },
  } as NetworkSpecInput;
  return makeNetwork({ spec: input }).spec;
}
