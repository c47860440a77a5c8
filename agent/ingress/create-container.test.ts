import assert from 'node:assert/strict';
import test from 'node:test';
import { toImageCopyName } from '../../model/image/pulled.js';
import { createImageNotFoundError } from '../engine/docker-errors.js';
import type { ContainerConfig } from '../engine/engine.js';
import { createProxyContainer } from './create-container.js';

const TAG = 'haproxy:3.2';
const PIN = `${TAG}@sha256:${'1'.repeat(64)}`;

/** Returns the image of the container. `refusal`: the registry's answer for the pin. */
async function createWith(present: string[], refusal = ''): Promise<string> {
  const createContainer = ({ Image }: ContainerConfig) =>
    present.includes(Image)
      ? Promise.resolve({ id: Image, warnings: [] })
      : Promise.reject(createImageNotFoundError(Image, ''));
  const pull = (image: string) =>
    image === PIN && refusal
      ? Promise.reject(createImageNotFoundError(image, refusal))
      : Promise.resolve(void present.push(image));
  const deps = { engine: { createContainer }, images: { pull }, signal: new AbortController().signal };
  return (await createProxyContainer(deps, { name: 'proxy', Image: TAG, Labels: {} }, PIN)).id;
}

test('proxy image: a node uses its own image, a copy or the pin, and pulls the tag only if the pin is gone', async () => {
  assert.equal(await createWith([TAG, PIN]), TAG);
  assert.equal(await createWith([toImageCopyName(PIN)]), toImageCopyName(PIN));
  assert.equal(await createWith([]), PIN);
  assert.equal(await createWith([], 'manifest unknown'), TAG);
  for (const refusal of ['toomanyrequests', 'connection refused'])
    await assert.rejects(createWith([], refusal), new RegExp(refusal));
});
