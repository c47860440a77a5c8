import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { PlainDisplay, TerminalDisplay } from './display.js';

test('a terminal is redrawn only after a change, with each line cut to its width', () => {
  let written = '';
  const display = new TerminalDisplay(
    (text) => (written += text),
    () => ({ rows: 24, columns: 6 }),
  );
  display.show(['one', 'twotwo!']);
  assert.equal(written, '\x1b[Jone\ntwotw\n');
  written = '';
  display.show(['one', 'twotwo!']);
  assert.equal(written, '');
  display.show(['three']);
  assert.equal(written, '\x1b[2A\x1b[Jthree\n');
});

test('a terminal with fewer rows than lines shows the first lines, and how many more there are', () => {
  const written: string[] = [];
  const display = new TerminalDisplay(
    (text) => written.push(text),
    () => ({ rows: 4, columns: 80 }),
  );
  display.show(['a', 'b', 'c']);
  display.show(['a', 'b', 'c', 'd']);
  display.show(['a', 'b', 'c', 'e']);
  assert.deepEqual(written, ['\x1b[Ja\nb\nc\n', '\x1b[3A\x1b[Ja\nb\n… and 2 more lines\n']);
});

test('without a terminal, a line is written only when it is new', () => {
  const written: string[] = [];
  const display = new PlainDisplay((text) => written.push(text), new SimClock());
  display.show(['a: 1', 'b: 1']);
  display.show(['a: 1', 'b: 2']);
  display.show(['a: 1', 'b: 2']);
  assert.deepEqual(written, ['a: 1\n', 'b: 1\n', 'b: 2\n']);
});

test('without a terminal, a count is written after 10 s, then every 30 s, and at its end', async () => {
  const [clock, written] = [new SimClock(), [] as string[]];
  const display = new PlainDisplay((text) => written.push(text.trim()), clock);
  for (let second = 0; second <= 75; second++) {
    display.show([
      { key: 'a', text: `a: ${second}`, isFinal: second === 75 },
      { key: 'b', text: 'b: stuck' },
    ]);
    await clock.advance(1000);
  }
  assert.deepEqual(written, ['a: 10', 'b: stuck', 'a: 40', 'a: 70', 'a: 75']);
});
