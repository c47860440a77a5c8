/** Services of ten replicas. Five share an overlay network, and one of the five publishes a port through the mesh. */
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';

export const REPLICAS = 10;
const SERVICES_PER_NETWORK = 5;
const FIRST_PORT = 10_000;

/** The service with the number 0 publishes a port. */
export const serviceName = (service: number): string => `service${service}`;
export const networkName = (network: number): string => `network${network}`;
/** Also the number of published ports. */
export const networksFor = (services: number): number => Math.ceil(services / SERVICES_PER_NETWORK);

export function serviceSpec(service: number, version = 1): ServiceSpecInput {
  const network = Math.floor(service / SERVICES_PER_NETWORK);
  const publishes = service % SERVICES_PER_NETWORK === 0;
  return {
    name: serviceName(service),
    mode: { replicated: { replicas: REPLICAS } },
    task_template: { container_spec: { image: `app:${version}` }, networks: [{ target: networkName(network) }] },
    endpoint_spec: { ports: publishes ? [{ target_port: 80, published_port: FIRST_PORT + network }] : [] },
  };
}
