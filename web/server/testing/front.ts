/** For tests: the page on a port of loopback, as `swarm ui` serves it. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { LocalSignIns, type Invited } from '../access/local-sign-ins.js';
import type { Backend } from '../backend.js';
import { Files } from '../http/files.js';
import { Front } from '../http/front.js';
import { LOOPBACK, type Entrance } from '../http/guards.js';
import { PageServer } from '../http/page-server.js';
import { Visitor } from './visitor.js';

let files: Promise<Files> | undefined;

/** The returned clock is that of the links. */
export async function testFront(t: TestContext, backend: Backend, entrance: Entrance = LOOPBACK) {
  const clock = new SimClock();
  const signIns = new LocalSignIns({ clock, random: backend.random });
  const about = { files: await (files ??= Files.load()), host: 'h1', version: 'test' };
  const page = new PageServer({ backend: { ...backend, localSignIns: signIns }, signIns, ...about });
  const front = new Front({ entrance, page: () => page, log: backend.log });
  t.after(() => (page.close(), front.close()));
  await once(front.server.listen(0, '127.0.0.1'), 'listening');
  const { port } = front.server.address() as AddressInfo;
  const visitor = new Visitor(`http://127.0.0.1:${port}`);
  const invite = (role: Invited['role'] = 'admin', name = 'ana'): string => signIns.invite({ name, role });
  return { clock, port, visitor, invite };
}
