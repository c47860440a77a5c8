import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unpacked } from './debian.js';
import type { Image } from './image.js';
import { file, folder, layerOf, link, tree } from './layer.js';
import { base, programs, UID } from './programs.js';

const HOME = 'var/lib/rabbitmq';
const ERLANG = 'base asn1 crypto eldap inets mnesia os-mon public-key runtime-tools ssl syntax-tools tools xmerl';

/** Debian's RabbitMQ, laid out like the official image: root starts it, and has the server's data folder as `HOME`. */
export async function rabbitmqImage(): Promise<Image> {
  const root = await unpacked(['rabbitmq-server', 'gosu', ...ERLANG.split(' ').map((name) => `erlang-${name}`)]);
  const trees = await Promise.all(['usr/lib/erlang', 'usr/lib/rabbitmq'].map((path) => tree(path, join(root, path))));
  const files = trees.flat().filter((entry) => entry.kind === 'file');
  const compiled = files.filter(({ from }) => readFileSync(from).toString('latin1', 1, 4) === 'ELF');
  const [server = ''] = readdirSync(join(root, 'usr/lib/rabbitmq/lib'));
  const [runtime = ''] = readdirSync(join(root, 'usr/lib/erlang')).filter((name) => name.startsWith('erts-'));
  const path = `/usr/lib/rabbitmq/lib/${server}/sbin:/usr/lib/erlang/bin:/usr/lib/erlang/${runtime}/bin:/bin`;
  const entries = [
    ...(await base({ name: 'rabbitmq', home: HOME, mode: 0o1777 })),
    ...trees.flat(),
    ...(await programs(Object.fromEntries(compiled.map((entry) => [entry.path, entry.from])), root)),
    file('bin/gosu', join(root, 'usr/sbin/gosu'), 0o755),
    link('usr/bin/env', '/bin/busybox'),
    folder('var/log/rabbitmq', 0o755, UID),
  ];
  return {
    name: 'rabbitmq:3',
    config: {
      Env: [`PATH=${path}`, `HOME=/${HOME}`, 'RABBITMQ_LOGS=-'],
      Cmd: ['gosu', 'rabbitmq', 'rabbitmq-server'],
      Volumes: { [`/${HOME}`]: {} },
    },
    layers: [await layerOf([...new Map(entries.map((entry) => [entry.path, entry])).values()])],
  };
}
