/*
 * Measures how long three servers that have only sshd need to become a swarm: `npm run bench:install`. The argument may
 * name another release of Debian, such as trixie.
 *
 * It runs `swarm init` and `swarm node add` from a fourth host, which also serves the packages. The time of apt is that
 * in which at least one server's line of progress shows it. All hosts share this machine's processors.
 */
import { createInterface } from 'node:readline';
import { once } from 'node:events';
import { must } from '../lib/assert.js';
import { Customer } from '../e2e/lab/customer.js';
import { Lab } from '../e2e/lab/lab.js';
import { minimalDebian } from '../e2e/lab/minimal-debian.js';
import { packageWith } from '../e2e/lab/packages.js';

const AIM_S = 60;
const COMMANDS = `export SWARM_HOST=ssh://root@h1
swarm init --yes
swarm node add --yes --role manager ssh://root@h2 ssh://root@h3`;

/** Returns the seconds of the commands, and those of them in which apt has run. */
async function measure(user: Customer): Promise<{ all: number; apt: number }> {
  const start = performance.now();
  const child = user.start(`exec 2>&1\n${COMMANDS}`);
  const closed = once(child, 'close');
  const inApt = new Set<string>();
  const lines: string[] = [];
  let [apt, last] = [0, start];
  for await (const line of createInterface({ input: must(child.stdout, 'its output') })) {
    const now = performance.now();
    if (inApt.size > 0) apt += now - last;
    last = now;
    lines.push(line);
    const [, host = '', doing = ''] = /^(ssh:\S+): (.*)/.exec(line) ?? [];
    if (/^(fetching the lists|installing docker)/.test(doing)) inApt.add(host);
    else inApt.delete(host);
  }
  await closed;
  if (child.exitCode !== 0) throw new Error(`the commands have failed:\n${lines.join('\n')}`);
  return { all: (performance.now() - start) / 1000, apt: apt / 1000 };
}

const debian = await minimalDebian(process.argv[2]);
const lab = await Lab.up({ name: `bench-install-${process.pid}`, hosts: 4, owned: true });
try {
  const user = await Customer.of(lab, debian, await packageWith());
  await user.type('npm install -g ./swarm-ts.tgz');
  const { all, apt } = await measure(user);
  console.log(`| until three managers are ready | ${all.toFixed(1)} s |`);
  console.log(`| of that, apt | ${apt.toFixed(1)} s |`);
  console.log(`| the rest (aim: ${AIM_S} s) | ${(all - apt).toFixed(1)} s |`);
  if (all - apt > AIM_S) process.exitCode = 1;
} finally {
  await lab.down();
}
