// Tier: rest
import test from 'node:test';
import { DEFAULT_PROXY_IMAGE } from '../../../model/route/settings.js';
import { haproxyImage } from '../../images/haproxy.js';
import { lossTests } from '../../proxy/losses.js';
import { ruleTests } from '../../proxy/rules.js';
import { ProxyStage } from '../../proxy/stage.js';
import { available } from '../available.js';

for (const release of ['sid', 'bookworm'] as const)
  test(`proxy: rules, lost tasks and hangs with the HAProxy of ${release}`, async (t) => {
    const image = await available(t, haproxyImage(DEFAULT_PROXY_IMAGE, release));
    if (!image) return;
    const it = await ProxyStage.up(image);
    t.after(() => it.down());
    await ruleTests(t, it, { keepsLineEnds: release !== 'bookworm' });
    await lossTests(t, it);
  });
