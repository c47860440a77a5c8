/** For tests of requests: what proxies report. */
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import type { Sample } from '../../proto/gen/swarm/v1/Sample.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';

export const ROUTED: ServiceSpecInput = { routes: [{ host: 'shop.example.com', port: 8080, tls: 'none' }] };

/** Each part is about the stable tasks of "web" in ten seconds, unless it says otherwise. */
export const requestSample = (parts: readonly Partial<RequestSample>[], age = 0): Sample => ({
  age,
  host: null,
  tasks: [],
  requests: parts.map((part) => ({ service_id: 'web', canary: false, seconds: 10, requests: 0, errors: 0, ...part })),
});
