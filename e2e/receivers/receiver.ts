/** What the receivers of alerts have in common. Each runs on a host of a lab, and ends with it. */
import type { Lab } from '../lab/lab.js';
import { until } from '../lab/run.js';

export interface Received {
  title: string;
  text: string;
}

export interface Receiver {
  /** The arguments of `swarm alert add`, on the receiver's host. The first is the URL. */
  args: [url: string, ...flags: string[]];
  /** Returns what has arrived, oldest first. */
  messages(): Promise<Received[]>;
}

/** Starts a program, and waits until it accepts connections on `port`. */
export async function serve(lab: Lab, host: string, port: number, argv: readonly string[]): Promise<void> {
  await lab.startProgram(host, `receiver-${port}`, argv);
  const probe = ['bash', '-c', `exec 3<>/dev/tcp/127.0.0.1/${port}`];
  await until(`${argv[0]} answers`, async () => (await lab.exec(host, probe)).code === 0, { everyMs: 100 });
}

/** Writes a file into the host's folder, and returns its path there. */
export async function writeOn(lab: Lab, host: string, name: string, text: string): Promise<string> {
  const path = `/run/lab/${name}`;
  await lab.must(host, ['tee', path], { input: text });
  return path;
}

/** Returns the text at a port of the host. */
export const read = (lab: Lab, host: string, port: number, path: string): Promise<string> =>
  lab.must(host, ['busybox', 'wget', '-q', '-O', '-', `http://127.0.0.1:${port}${path}`]);
