/** What somebody between the hosts can read. */
import { once } from 'node:events';
import { must } from '../../lib/assert.js';
import type { Lab } from '../lab/lab.js';
import { until } from '../lab/run.js';

/** Datagrams to the discard port mark the end of a capture. */
const END = 'the-capture-ends-here';

/** Returns the headers and the readable content of all UDP packets at a host's interface while `talk` runs. */
export async function overheard(lab: Lab, host: string, talk: () => Promise<unknown>): Promise<string> {
  const listening = lab.start(host, [
    'sh',
    '-c',
    'echo $$ >/run/capture.pid; exec tcpdump --immediate-mode -s 2000 -B 16384 -Anli eth0 udp',
  ]);
  const [stdout, stderr] = [must(listening.stdout, 'its output'), must(listening.stderr, 'its errors')];
  let [heard, said] = ['', ''];
  stdout.on('data', (chunk: Buffer) => (heard += chunk.toString('latin1')));
  stderr.on('data', (chunk: Buffer) => (said += chunk.toString()));
  await until('tcpdump listens', () => said.includes('listening on'));
  await talk();
  const other = must(
    lab.hosts.find(({ name }) => name !== host && lab.address(name).startsWith('10.77.')),
    'a host at the switch',
  );
  await lab.must(host, ['bash', '-c', `echo ${END} >/dev/udp/${lab.address(other.name)}/9`]);
  await until('tcpdump has printed everything', () => heard.includes(END));
  await Promise.all([once(stdout, 'close'), lab.must(host, ['sh', '-c', 'kill -INT $(cat /run/capture.pid)'])]);
  return heard;
}
