import assert from 'node:assert/strict';
import test from 'node:test';
import { escapeHtml, renderResultPage, renderVotePage } from './page.js';

const served = { container: 'vote.1', version: '<2>', client: '10.0.0.1' };
const options = { a: 'Tea & milk', b: '<b>' };

test('text from outside is escaped', () => {
  assert.equal(escapeHtml(`<a href="x">'&'</a>`), '&lt;a href=&quot;x&quot;&gt;&#39;&amp;&#39;&lt;/a&gt;');
  for (const page of [renderVotePage(options, undefined, served), renderResultPage(options, { a: 1, b: 2 }, served)]) {
    assert.match(page, /Tea &amp; milk/);
    assert.doesNotMatch(page, /<b>|<2>/);
  }
});

test('the voting page shows the current choice', () => {
  assert.match(
    renderVotePage(options, 'a', served),
    /value="a" aria-pressed="true".*\n.*value="b" aria-pressed="false"/,
  );
  assert.match(renderVotePage(options, undefined, served), /One vote each/);
});

test('the result page is correct before its script has run', () => {
  assert.match(renderResultPage(options, { a: 1, b: 3 }, served), /id="count-a">25 % \(1\)[^]*id="total">4</);
});
