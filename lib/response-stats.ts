/** Formats the error rate and latency of HTTP responses, for `swarm status` and the web UI. */

interface ResponseStats {
  requests: number;
  errors: number;
  /** In seconds. 0 if unknown. */
  latency: number;
}

const NO_DATA = '-';

/** Rounding never hides a single error as 0%, or a single success as 100%. */
export function formatErrorRate({ requests, errors }: ResponseStats): string {
  if (requests === 0) return NO_DATA;
  if (errors === 0 || errors >= requests) return errors === 0 ? '0%' : '100%';
  const percent = Math.min(99.9, (100 * errors) / requests);
  return percent < 0.1 ? '<0.1%' : `${Number(percent.toFixed(1))}%`;
}

export function formatLatency({ latency }: ResponseStats): string {
  if (latency === 0) return NO_DATA;
  if (latency < 0.001) return '<1 ms';
  return latency < 1 ? `${Math.round(latency * 1000)} ms` : `${Number(latency.toFixed(1))} s`;
}
