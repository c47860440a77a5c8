import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeSummary, TaskSummary } from '../../protocol/picture.js';
import { arrangeMap, groupCards, listGroupings, chooseScale, type NodeWithTasks } from './arrange.js';

const node = (name: string, more: Partial<NodeSummary> = {}) =>
  ({ id: name, name, role: 'worker', labels: {}, ...more }) as NodeSummary;
const task = (serviceId: string, nodeId: string) => ({ serviceId, nodeId }) as TaskSummary;
const lines = (places: NodeWithTasks[]): string[] =>
  places.map((place) => [place.node.id, ...place.tasks.map(({ serviceId }) => serviceId)].join(' '));

test('arrange: nodes are in natural order, and tasks of no known node have no place', () => {
  const tasks = [task('web', 'h10'), task('new', ''), task('lost', 'removed')];
  const { cards: places, unplacedTasks: placeless } = arrangeMap([node('h10'), node('h2')], tasks);
  assert.deepEqual(lines(places), ['h2', 'h10 web']);
  assert.deepEqual(placeless, tasks.slice(1));
});

test('arrange: a node that passes the sieve keeps all its tasks, and another only those that pass', () => {
  const tasks = ['a', 'b', ''].flatMap((id) => [task('web', id), task('db', id)]).concat(task('db', 'c'));
  const { cards: places, unplacedTasks: placeless } = arrangeMap([node('a'), node('b'), node('c')], tasks, {
    node: ({ id }) => id === 'a',
    task: ({ serviceId }) => serviceId === 'web',
  });
  assert.deepEqual(lines(places), ['a web db', 'b web']);
  assert.deepEqual(placeless, [task('web', '')]);
});

test('grouped: by role, and by a label that every object seems to have', () => {
  const nodes = [
    node('a'),
    node('b', { role: 'leader', labels: { constructor: 'x' } }),
    node('c', { role: 'manager' }),
  ];
  const { cards: places } = arrangeMap(nodes, []);
  const titles = (grouping: string) =>
    groupCards(places, grouping).map(([title, members]) => [title, ...lines(members)]);
  assert.deepEqual(
    listGroupings(nodes).map(([grouping]) => titles(grouping)),
    [
      [
        ['Managers', 'b', 'c'],
        ['Workers', 'a'],
      ],
      [
        ['constructor=x', 'b'],
        ['Without the label constructor', 'a', 'c'],
      ],
    ],
  );
  assert.deepEqual(titles('nonsense'), [['', 'a', 'b', 'c']]);
});

test('chooseScale: a few more tasks during an update do not turn chips into cells', () => {
  const places = (nodes: number, tasks: number) =>
    Array<NodeWithTasks>(nodes).fill({ node: node('a'), tasks: Array<TaskSummary>(tasks).fill(task('web', 'a')) });
  assert.equal(chooseScale(places(12, 12)), 'chips');
  assert.equal(chooseScale(places(12, 13)), 'cells');
  assert.equal(chooseScale(places(12, 13), 'chips'), 'chips');
  assert.equal(chooseScale(places(12, 19), 'chips'), 'cells');
  assert.equal(chooseScale(places(13, 1), 'chips'), 'dense');
});
