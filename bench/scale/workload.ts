/**
 * Services of ten replicas. Five share an overlay network, and one of the five publishes a port through the mesh. With
 * data, the replicas of the third share a volume, and the fifth is a database, whose other nine replicas the fourth gets.
 */
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';

export const REPLICAS = 10;
const SERVICES_PER_NETWORK = 5;
const FIRST_PORT = 10_000;

/** The service with the number 0 publishes a port. */
export const serviceName = (service: number): string => `service${service}`;
export const networkName = (network: number): string => `network${network}`;
/** Also the number of published ports. */
export const networksFor = (services: number): number => Math.ceil(services / SERVICES_PER_NETWORK);

/** By a service's place among its five. */
const DATA_ROLES: Record<number, { replicas: number; image?: string; target?: string }> = {
  2: { replicas: REPLICAS, target: '/app/uploads' },
  3: { replicas: 2 * REPLICAS - 1 },
  4: { replicas: 1, image: 'postgres:17', target: '/var/lib/postgresql/data' },
};

export function serviceSpec(service: number, { version = 1, hasData = false } = {}): ServiceSpecInput {
  const role = hasData ? DATA_ROLES[service % SERVICES_PER_NETWORK] : undefined;
  const { replicas = REPLICAS, image = `app:${version}`, target } = role ?? {};
  const mounts = target ? [{ type: 'volume' as const, source: `data${service}`, target }] : [];
  const network = Math.floor(service / SERVICES_PER_NETWORK);
  const publishes = service % SERVICES_PER_NETWORK === 0;
  return {
    name: serviceName(service),
    mode: { replicated: { replicas } },
    task_template: { container_spec: { image, mounts }, networks: [{ target: networkName(network) }] },
    endpoint_spec: { ports: publishes ? [{ target_port: 80, published_port: FIRST_PORT + network }] : [] },
  };
}
