import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { ADDRESS, listen, PortWatch } from './own-port.js';

test('ui: the port is lost as soon as its connections go to another program', async (t) => {
  const clock = new SimClock();
  const [own, other] = [createServer(), createServer()];
  t.after(() => other.close());
  const port = await listen(own, [0], clock);
  const watch = new PortWatch(own, port, clock);
  await new Promise<void>((resolve) => watch.ifOwn(resolve));

  own.close();
  await once(other.listen(port, ADDRESS), 'listening');
  const lost = assert.rejects(watch.lost, { code: 'PAGE_PORT_REFUSED', message: /do not arrive here/ });
  await clock.advance(limits.page_probe_ms);
  await lost;
});
