import assert from 'node:assert/strict';
import test from 'node:test';
import { TASK_LABEL } from './labels.js';
import { classifyOwnContainer } from './own-containers.js';

const ID = '0123456789abcdefghijklmno';

test('own containers: the name decides, whatever labels the image has', () => {
  for (const [name, kind] of [
    [`shop_web.1.${ID}`, 'task'],
    [`swarm-load-x.1.${ID}`, 'task'],
    [`swarm-load-${ID}`, 'loader'],
    ['swarm-log-probe', 'probe'],
    [`copy-${ID}-complete`, 'placeholder'],
    ['swarm-restic-n1-abc', 'restic'],
    ['swarm-proxy.2.n1', 'proxy'],
    ['shop_web.1.another', undefined],
    ['shop-web-1', undefined],
    ['', undefined],
  ] as const) {
    const labels = { [TASK_LABEL]: ID, 'com.docker.swarm.task.name': name, 'com.docker.swarm.backup': 'n1' };
    assert.equal(classifyOwnContainer({ name, labels }), kind, name);
    assert.equal(classifyOwnContainer({ Names: ['/linked/alias', `/${name}`], Labels: labels }), kind, name);
  }
});
