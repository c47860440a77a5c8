/** Compares an encrypted overlay network with a WireGuard tunnel that is set up by hand: see network.ts. */
import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import type { Lab } from '../e2e/lab/lab.js';
import { until } from '../e2e/lab/run.js';
import type { Plan } from './network-client.js';
import { addressIn, containerOf, formPair, insideOf, program } from './network-stage.js';
import { cell, median, row } from './network-tables.js';

const BYTES = 128 * 1024 * 1024;
const STREAM = 9000;
const AIM = 0.9;
const TUNNEL = { h1: '192.168.99.1', h2: '192.168.99.2' };

interface Path {
  title: string;
  /** Prefix of the client's command on h2. */
  enter: string[];
  server: string;
}

/** With the defaults of wg-quick. */
async function tunnelByHand(lab: Lab): Promise<Path> {
  const sh = (host: string, script: string): Promise<string> => lab.must(host, ['sh', '-ec', script]);
  for (const [host, address] of Object.entries(TUNNEL)) {
    await sh(
      host,
      `ip link add wg0 type wireguard || wireguard-go wg0
      wg genkey | wg set wg0 listen-port 51820 private-key /dev/stdin
      ip address add ${address}/24 dev wg0
      ip link set wg0 mtu 1420 up`,
    );
  }
  for (const [host, peer] of [
    ['h1', 'h2'],
    ['h2', 'h1'],
  ] as const) {
    const key = (await sh(peer, 'wg show wg0 public-key')).trim();
    await sh(host, `wg set wg0 peer ${key} endpoint ${lab.address(peer)}:51820 allowed-ips ${TUNNEL[peer]}/32`);
  }
  await lab.startProgram('h1', 'stream', [...program('network-stream'), String(STREAM)]);
  return { title: 'host to host, WireGuard by hand', enter: [], server: TUNNEL.h1 };
}

async function overlay(lab: Lab): Promise<Path> {
  await formPair(lab, 'required');
  const flags = ['--quiet', '--name', 'idle', '--mode', 'global', '--network', 'front'];
  await lab.swarm('h1', ['service', 'create', ...flags, LOCAL_IMAGE, 'sleep', '1d']);
  const [server, client] = await Promise.all([containerOf(lab, 'h1', 'idle'), containerOf(lab, 'h2', 'idle')]);
  const inServer = await insideOf(lab, 'h1', server);
  await lab.startProgram('h1', 'stream-task', [...inServer, ...program('network-stream'), String(STREAM)]);
  return {
    title: 'task to task, encrypted overlay',
    enter: await insideOf(lab, 'h2', client),
    server: await addressIn(lab, 'h1', server),
  };
}

/** Returns MB/s. */
async function stream(lab: Lab, { title, enter, server }: Path, bytes: number): Promise<number> {
  const plan: Plan = { do: 'stream', target: { name: title, host: server, port: STREAM }, bytes };
  return bytes / 1e6 / Number(await lab.must('h2', [...enter, ...program('network-client'), JSON.stringify(plan)]));
}

/** Prints its table. The aim is no limit, so it returns true. */
export async function benchWireguard(lab: Lab, rounds: number): Promise<boolean> {
  const paths = { byHand: await tunnelByHand(lab), ours: await overlay(lab) };
  const names = ['byHand', 'ours'] as const;
  for (const path of Object.values(paths))
    await until(`${path.title} works`, () => stream(lab, path, BYTES / 16).then(Boolean, () => false));
  const found = Array.from({ length: rounds }, () => ({ byHand: 0, ours: 0 }));
  for (const [turn, round] of found.entries())
    for (const name of turn % 2 ? names : names.toReversed()) round[name] = await stream(lab, paths[name], BYTES);

  const isKernel = (await lab.must('h1', ['ip', 'link', 'show', 'type', 'wireguard'])).includes('wg0');
  const line = (title: string, values: number[], digits: number): void =>
    console.log(row(title, ...[median(values), Math.min(...values), Math.max(...values)].map((n) => cell(n, digits))));
  console.log(
    `\n${rounds} rounds of ${BYTES / 2 ** 20} MiB, with ${isKernel ? "the kernel's WireGuard" : 'wireguard-go'}`,
  );
  console.log(row('MB/s', 'median', 'least', 'most'));
  for (const name of names)
    line(
      paths[name].title,
      found.map((round) => round[name]),
      1,
    );
  line(
    `ratio within a round (aim: ${AIM})`,
    found.map(({ ours, byHand }) => ours / byHand),
    2,
  );
  return true;
}
