/** For tests: the page on a port of loopback, as `swarm ui` serves it. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { LocalSignInRegistry, type Invitee } from '../access/local-sign-ins.js';
import type { WebUiBackend } from '../backend.js';
import { StaticFiles } from '../http/files.js';
import { WebUiListener } from '../http/listener.js';
import { LOOPBACK, type WebUiExposure } from '../http/guards.js';
import { WebUiServer } from '../http/web-ui-server.js';
import { Visitor } from './visitor.js';

let files: Promise<StaticFiles> | undefined;

/** The returned clock is that of the links. */
export async function testFront(t: TestContext, backend: WebUiBackend, exposure: WebUiExposure = LOOPBACK) {
  const clock = new SimClock();
  const signIns = new LocalSignInRegistry({ clock, random: backend.random });
  const about = { files: await (files ??= StaticFiles.load()), host: 'h1', version: 'test' };
  const page = new WebUiServer({ backend: { ...backend, localSignIns: signIns }, signIns, ...about });
  const front = new WebUiListener({ exposure, getServer: () => page, log: backend.log });
  t.after(() => (page.close(), front.close()));
  await once(front.server.listen(0, '127.0.0.1'), 'listening');
  const { port } = front.server.address() as AddressInfo;
  const visitor = new Visitor(`http://127.0.0.1:${port}`);
  const invite = (role: Invitee['role'] = 'admin', name = 'ana'): string => signIns.invite({ name, role });
  return { clock, port, visitor, invite };
}
