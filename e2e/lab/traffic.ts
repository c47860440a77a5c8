/** What the network cards of hosts count. */
import type { Lab } from './lab.js';

export interface Traffic {
  sent: number;
  received: number;
}

async function counters(lab: Lab, host: string): Promise<Traffic> {
  const text = await lab.must(host, ['ip', '-json', '-statistics', 'link', 'show', 'eth0']);
  const [{ stats64 }] = JSON.parse(text) as [{ stats64: Record<'tx' | 'rx', { bytes: number }> }];
  return { sent: stats64.tx.bytes, received: stats64.rx.bytes };
}

/** Returns the bytes of each host during `work`, with all headers. */
export async function trafficDuring(lab: Lab, work: () => Promise<unknown>): Promise<(host: string) => Traffic> {
  const read = async (): Promise<Map<string, Traffic>> =>
    new Map(await Promise.all(lab.hosts.map(async ({ name }) => [name, await counters(lab, name)] as const)));
  const before = await read();
  await work();
  const after = await read();
  const grown = (host: string, key: keyof Traffic): number =>
    (after.get(host)?.[key] ?? NaN) - (before.get(host)?.[key] ?? NaN);
  return (host) => ({ sent: grown(host, 'sent'), received: grown(host, 'received') });
}
