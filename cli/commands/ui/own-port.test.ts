import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { LOOPBACK_ADDRESS, listenOnVerifiedPort, PortOwnershipMonitor } from './own-port.js';

test('ui: the port is lost as soon as its connections go to another program', async (t) => {
  const clock = new SimClock();
  const [own, other] = [createServer(), createServer()];
  t.after(() => other.close());
  const port = await listenOnVerifiedPort(own, [0], clock);
  const watch = new PortOwnershipMonitor(own, port, clock);
  await new Promise<void>((resolve) => watch.runIfOwned(resolve));

  own.close();
  await once(other.listen(port, LOOPBACK_ADDRESS), 'listening');
  const lost = assert.rejects(watch.lost, { code: 'PAGE_PORT_REFUSED', message: /do not arrive here/ });
  await clock.advance(limits.page_probe_ms);
  await lost;
});
