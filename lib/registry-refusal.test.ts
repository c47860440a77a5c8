import assert from 'node:assert/strict';
import test from 'node:test';
import { isRateLimited, isLoginRequired } from './registry-refusal.js';

const HEAD = 'failed to resolve reference "r:5999/a:1": unexpected status from HEAD request to http://r:5999/v2/a';

test('registry refusals: the errors of Engine 20.10 and 28, with and without containerd', () => {
  const classify = (error: string) => [isRateLimited(error), isLoginRequired(error)];
  for (const error of [
    'toomanyrequests: slow down',
    "error parsing HTTP 429 response body: invalid character 's' looking for beginning of value",
    'error from registry: You have reached your pull rate limit.',
    `${HEAD}: 429 Too Many Requests`,
  ])
    assert.deepEqual(classify(error), [true, false], error);
  for (const error of [
    'No such image: r/a:1: denied: Your authorization token has expired. Reauthenticate and try again.',
    'unauthorized',
    `${HEAD}: 403 Forbidden`,
  ])
    assert.deepEqual(classify(error), [false, true], error);
  for (const error of ['No such image: a:429: manifest unknown', 'dial tcp 10.0.0.1:4290: connect: permission denied'])
    assert.deepEqual(classify(error), [false, false], error);
});

test('registry refusals: the containerd store passes on the message of a token service without its code', () => {
  const classify = (message: string) =>
    [isRateLimited, isLoginRequired].map((is) => is(`error from registry: ${message}`));
  for (const message of [
    'denied',
    'denied\ndenied',
    'access forbidden',
    'Your authorization token has expired. Reauthenticate and try again.',
    'access to the requested resource is not authorized',
  ])
    assert.deepEqual(classify(message), [false, true], message);
  assert.deepEqual(classify('Rate exceeded'), [true, false]);
  assert.deepEqual(classify('You have reached your unauthenticated pull rate limit.'), [true, false]);
  assert.equal(isLoginRequired('No such image: denied:1: manifest unknown'), false);
});
