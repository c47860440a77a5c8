/** The words for the figures of answers, in `swarm status` and on the page. */

interface Answers {
  requests: number;
  errors: number;
  /** In seconds. 0: not known. */
  latency: number;
}

const NONE = '-';

/** A single error never reads as 0%, and a single good answer never as 100%. */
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
