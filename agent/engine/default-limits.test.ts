import assert from 'node:assert/strict';
import test from 'node:test';
import { EngineFailure, type EngineCallOptions } from '../../engine/client.js';
import type { LogConfig } from '../../engine/log-files.js';
import { DefaultLimits, withLogLimit } from './default-limits.js';

const json = (Config: Record<string, string> = {}): LogConfig => ({ Type: 'json-file', Config });
const LIMIT = { 'max-size': '20m', 'max-file': '5' };
const NONE = { Type: '' };

test('log limit: a log that would grow without end gets one, and other options stay', () => {
  assert.deepEqual(withLogLimit(NONE, json()), json(LIMIT));
  assert.deepEqual(withLogLimit({ Type: '', Config: { tag: 't' } }, json({ env: 'A' })), json({ tag: 't', ...LIMIT }));
  assert.deepEqual(withLogLimit(json({ 'max-file': '2' }), json()), json({ ...LIMIT, 'max-file': '2' }));
  assert.deepEqual(withLogLimit(NONE, json({ 'max-file': '9' })), json({ ...LIMIT, 'max-file': '9' }));
  assert.deepEqual(withLogLimit(json(), { Type: 'local', Config: { 'max-size': '1g' } }), json(LIMIT));
});

test('log limit: the size and the driver of a service or an engine are not overridden', () => {
  const cases: [LogConfig, LogConfig][] = [
    [json({ 'max-size': '1g' }), json()],
    [{ Type: 'syslog' }, json()],
    [NONE, json({ 'max-size': '1g' })],
    [json(), json({ 'max-size': '1g' })],
    [NONE, { Type: 'local', Config: null }],
    [NONE, { Type: 'journald' }],
  ];
  for (const [asked, ofEngine] of cases) assert.equal(withLogLimit(asked, ofEngine), asked);
});

test('log limit: the engine is asked once for each of its starts, and a missing image fails only its own task', async () => {
  const state = { LogConfig: json(), probes: 0, isThere: true };
  const limit = new DefaultLimits({
    post: <Answer>(_: string, { body }: EngineCallOptions = {}) => {
      if (JSON.stringify(body).includes('missing')) return Promise.reject(new EngineFailure(404, 'No such image'));
      if (state.isThere) return Promise.reject(new EngineFailure(409, 'the name is in use'));
      state.isThere = true;
      state.probes++;
      return Promise.resolve({} as Answer);
    },
    get: <Answer>() => Promise.resolve({ HostConfig: state } as Answer),
    delete: () => Promise.resolve((state.isThere = false)),
  });
  const logOf = async (Image: string): Promise<unknown> =>
    (await limit.apply({ name: 'a', Image, Labels: {} })).HostConfig?.LogConfig;
  const [missing, ...others] = [logOf('missing'), logOf('web'), logOf('db')];
  await assert.rejects(missing, /No such image/);
  assert.deepEqual(await Promise.all(others), [json(LIMIT), json(LIMIT)]);
  assert.deepEqual([state.probes, state.isThere], [1, false]);
  state.LogConfig = json({ 'max-size': '1g' });
  limit.invalidate();
  assert.deepEqual(await logOf('web'), { Type: '', Config: {} });
});

test('open files: a container gets a million, or as many as its engine can grant', async () => {
  const applyBelow = async (ceiling: number | undefined): Promise<unknown> => {
    const answer = <Answer>() => Promise.resolve({ HostConfig: { Ulimits: null } } as Answer);
    const engine = { post: answer, get: answer, delete: answer };
    const defaults = new DefaultLimits(engine, { read: () => ceiling, forget: () => undefined });
    return (await defaults.apply({ name: 'a', Image: 'web', Labels: {} })).HostConfig?.Ulimits;
  };
  assert.deepEqual(await applyBelow(1_073_741_816), [{ Name: 'nofile', Soft: 1_048_576, Hard: 1_048_576 }]);
  assert.deepEqual(await applyBelow(524_288), [{ Name: 'nofile', Soft: 524_288, Hard: 524_288 }]);
  assert.equal(await applyBelow(undefined), undefined);
});
