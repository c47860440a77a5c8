import assert from 'node:assert/strict';
import test from 'node:test';
import type { EditableStack } from '../../protocol/deploy.js';
import {
  createDraft,
  getDraftStatus,
  isBehind,
  listDiscardedEdits,
  withFiles,
  withFormHandedOver,
  withOutcome,
  withoutChanges,
  withStoredFiles,
  withSubmission,
  type Draft,
} from './draft-state.js';
import { createDraftFile, withText } from './files.js';

/** The text is the id of the files too. */
const stored = (text: string, variables = ''): EditableStack => ({
  ...createDraft('').origin,
  upload: { files: [{ path: 'c.yml', data: btoa(text) }], compose: ['c.yml'], variables, name: 'shop', base: text },
});
const see = (draft: Draft, text: string, variables = ''): Draft =>
  withStoredFiles(draft, 'shop', stored(text, variables));
const type = (draft: Draft, text: string): Draft => ({
  ...draft,
  content: withFiles(
    draft,
    draft.content.files.map((file) => withText(file, text)),
  ),
});
const deploy = (draft: Draft, base: string, revision = 2): Draft =>
  withSubmission(draft, draft.content, { stack: 'shop', revision, base });
const summarize = (draft: Draft): string =>
  `${getDraftStatus(draft)} ${Buffer.from(draft.content.files[0]?.bytes ?? []).toString()} on ${draft.base}`;
const listLosses = (draft: Draft): string[] => listDiscardedEdits(draft, withoutChanges(draft, 'shop').content);

const OPENED = see(createDraft('shop'), 'old');
const SENT = see(deploy(type(OPENED, 'mine'), 'mine'), 'mine');

test('draft: an edit whose deploy fails outlives the rollback, and is an edit of the old files again', () => {
  assert.equal(summarize(withOutcome(SENT, [{ number: 2, state: 'converging' }])), 'deploying mine on mine');
  assert.equal(summarize(see(SENT, 'old')), 'deploying mine on old', 'the rollback may be seen before the failure');
  for (const state of ['failed', 'faulty', 'superseded'] as const) {
    const failed = withOutcome(SENT, [{ number: 2, state }]);
    assert.deepEqual(listLosses(see(failed, 'old')), ['c.yml']);
    assert.equal(summarize(see(type(failed, 'old'), 'mine')), 'unsaved old on mine');
    assert.equal(summarize(see(failed, 'old')), 'unsaved mine on old');
    assert.equal(isBehind(failed, stored('old')), false);
  }
});

test("draft: after its deploy has succeeded, it follows a colleague's files", () => {
  const succeeded = withOutcome(SENT, [{ number: 2, state: 'succeeded' }]);
  assert.deepEqual(listLosses(succeeded), []);
  assert.equal(summarize(see(succeeded, 'theirs')), 'saved theirs on theirs');
  assert.equal(summarize(see(deploy(type(OPENED, 'note'), 'note', 0), 'theirs')), 'saved theirs on theirs');
});

test('draft: nothing that happens to the stack replaces what is typed', () => {
  const typed = withOutcome(type(SENT, 'more'), [{ number: 2, state: 'succeeded' }]);
  assert.equal(summarize(see(typed, 'theirs')), 'unsaved more on mine');
  assert.equal(isBehind(typed, stored('theirs')), true);
  assert.equal(summarize(withStoredFiles(typed, 'shop', null)), 'unsaved more on undefined');
  assert.equal(getDraftStatus(deploy(type(OPENED, 'too large to store'), '')), 'unsaved');
  assert.equal(getDraftStatus(type(type(OPENED, 'x'), 'old')), 'saved');
});

test('draft: after a failed first deploy, the form for a new stack is empty, and the stack has the draft', () => {
  const typed = type(createDraft(''), 'mine');
  const failed = withOutcome(deploy(typed, 'mine', 1), [{ number: 1, state: 'failed' }]);
  const list = (drafts: Record<string, Draft>): string[] =>
    [...withFormHandedOver(new Map(Object.entries(drafts)))].map(([key, { content }]) => `${key}:${content.name}`);
  assert.deepEqual([list({ '': failed }), list({ '': typed })], [['shop:shop'], [':']]);
  assert.deepEqual(list({ '': failed, shop: type(OPENED, 'other') }), [':', 'shop:shop'], 'no draft is lost');
});

test('draft: a .env replaces deployed variables but no typed ones, and can be discarded unasked', () => {
  const opened = see(createDraft('shop'), 'old', 'A=1\nB=1\nC=1');
  const files = [...opened.content.files, createDraftFile('.env', Buffer.from('A=2\nexport B=2'))];
  assert.deepEqual(listLosses({ ...opened, content: withFiles(opened, files) }), []);
  const typed = { ...opened, content: { ...opened.content, variables: 'A=1\nB=3\nC=1' } };
  assert.equal(withFiles(typed, files).variables, 'B=3\nC=1');
  assert.deepEqual(listLosses(typed), ['the variables']);
});
