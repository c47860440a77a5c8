/** Follows the README's commands for real hosts, with one host. */
import assert from 'node:assert/strict';
import type { Customer } from '../lab/customer.js';
import { printedIn } from '../scenarios/printed.js';
import type { Shop } from './shop.js';

export const COMPOSE = `
services:
  web:
    build: { context: ., network: none }
    init: true
    entrypoint: [/start.sh]
    command: httpd -f -v -h /www
    configs: [{ source: start, target: /start.sh, mode: 0755 }]
    secrets: [key]
    volumes: ['./www:/www:ro', 'frozen:/frozen', 'stopped:/stopped']
    ports: ['8080:80']
    x-route: shop.test:80,tls=none
    deploy: { resources: { limits: { cpus: '0.5', memory: 32M, pids: 50 } } }
configs: { start: { file: start.sh } }
secrets: { key: { file: key } }
volumes: { frozen: {}, stopped: {} }`;

/** Returns the commands that the README gives for real hosts, with the lab's names of hosts. */
const readReadmeCommands = (): string[] =>
  printedIn('../../README.md', 'in your Docker Compose project:')
    .replace(/host-(\d)/g, 'h$1')
    .trimEnd()
    .split('\n');

/** Installs swarm-ts on h1, and deploys `COMPOSE` as the stack "shop". Leaves the note "one" in its volume "stopped". */
export async function installByReadme(user: Customer, shop: Shop): Promise<void> {
  await shop.write(COMPOSE);
  await user.type('npm install -g ./swarm-ts.tgz');
  const block = readReadmeCommands().filter((line) => !line.startsWith('swarm node add'));
  const terminal = user.atTerminal(block.join('\n'));
  await terminal.shows(/Install with apt: /, /Swarm initialized/, /is deployed/, /http:\/\/127\.0\.0\.1:\d+\//);
  terminal.interrupt();
  await terminal.ended();
  assert.deepEqual(await shop.awaitNotes('h1', 'frozen'), []);
  assert.equal(await user.type(`curl -fsS --noproxy '*' 'http://h1:8080/cgi-bin/notes?stopped&one'`), 'one\n');
  assert.match(await shop.swarm('service logs shop_web'), /started by the config/);
}
