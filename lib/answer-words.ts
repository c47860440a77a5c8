/** Formats the error rate and latency of HTTP responses, for `swarm status` and the web UI. */

interface Answers {
  requests: number;
  errors: number;
  /** In seconds. 0 if unknown. */
  latency: number;
}

const NONE = '-';

/** Rounding never hides a single error as 0%, or a single success as 100%. */
export function errorsText({ requests, errors }: Answers): string {
  if (requests === 0) return NONE;
  if (errors === 0 || errors >= requests) return errors === 0 ? '0%' : '100%';
  const share = Math.min(99.9, (100 * errors) / requests);
  return share < 0.1 ? '<0.1%' : `${Number(share.toFixed(1))}%`;
}

export function latencyText({ latency }: Answers): string {
  if (latency === 0) return NONE;
  if (latency < 0.001) return '<1 ms';
  return latency < 1 ? `${Math.round(latency * 1000)} ms` : `${Number(latency.toFixed(1))} s`;
}
