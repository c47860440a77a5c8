/** The series and measures in the history of resource usage. proto/usage.proto describes its requests and responses. */
import { MEASURES } from './use.js';

export type { UsageLine } from '../../proto/gen/swarm/v1/UsageLine.js';
export type { UsageSeries } from '../../proto/gen/swarm/v1/UsageSeries.js';

export const SERIES_KINDS = ['node', 'stack', 'service'] as const;
export type SeriesKind = (typeof SERIES_KINDS)[number];

/** `disk`: the used bytes of a node's fullest disk. */
export const RESOURCE_MEASURES = [...MEASURES, 'disk'] as const;
export type ResourceMeasure = (typeof RESOURCE_MEASURES)[number];

/** For services with routes: requests per second, 5xx responses per second, and the mean latency in seconds. */
export const REQUEST_MEASURES = ['requests', 'errors', 'latency'] as const;
export type RequestMeasure = (typeof REQUEST_MEASURES)[number];

export const STORED_MEASURES = [...RESOURCE_MEASURES, ...REQUEST_MEASURES] as const;
export type StoredMeasure = (typeof STORED_MEASURES)[number];

export const isRequestMeasure = (measure: StoredMeasure): measure is RequestMeasure =>
  REQUEST_MEASURES.some((candidate) => candidate === measure);
