// Tier: promises
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { deadlineTests } from '../../proxy/deadlines.js';
import { holdTests } from '../../proxy/holds.js';
import { ProxyStage } from '../../proxy/stage.js';
import { available } from '../available.js';

test('proxy: requests wait for a task, and none is sent twice', async (t) => {
  const image = await available(t, haproxyImage());
  if (!image) return;
  const it = await ProxyStage.up(image);
  t.after(() => it.down());
  await holdTests(t, it);
  await deadlineTests(t, it);
});
