/** What the reader shows, and how. The address holds all of it. */
import { Clock, Download, Regex, TextWrap, type LucideIcon } from 'lucide-preact';
import { naturalOrder } from '../../../lib/human.js';
import type { LogSource, LogSubject } from '../../protocol/logs.js';
import { addressWith, go, param, setParams } from '../address.js';
import { nameOfTask, serviceNamed, services, tasksOfService } from '../link/cluster.js';
import { Button, Choice } from '../ui/button.js';
import { Filter } from '../ui/table.js';
import type { Sieve } from './rows.js';

const KINDS = [
  [undefined, 'All'],
  ['warn', 'Warnings'],
  ['error', 'Errors'],
  ['stderr', 'stderr'],
] as const;

export const chosenKind = (): Sieve['only'] => KINDS.find(([kind]) => kind === param('only'))?.[0];

const DEFAULTS = { regex: false, wrap: true, times: true };
type Switch = keyof typeof DEFAULTS;

export const isOn = (name: Switch): boolean => (param(name) === '' ? DEFAULTS[name] : param(name) === 'on');

function Toggle({ name, icon, label }: { name: Switch; icon: LucideIcon; label: string }) {
  const other = DEFAULTS[name] ? 'off' : 'on';
  const toggle = (): void => setParams({ [name]: isOn(name) === DEFAULTS[name] ? other : undefined });
  return <Button look="quiet" icon={icon} label={label} aria-pressed={isOn(name)} onClick={toggle} />;
}

export const Toolbar = ({ onDownload }: { onDownload: () => void }) => (
  <div class="logs-toolbar row">
    <div class="logs-search">
      <Filter label={isOn('regex') ? 'Search by regular expression' : 'Search these lines'} />
      <Toggle name="regex" icon={Regex} label="Regular expression" />
    </div>
    <Choice label="Lines to show" value={chosenKind()} options={KINDS} onChange={(only) => setParams({ only })} />
    <div class="logs-switches push">
      <Toggle name="times" icon={Clock} label="Show times" />
      <Toggle name="wrap" icon={TextWrap} label="Wrap long lines" />
      <Button look="quiet" icon={Download} label="Download these lines" onClick={onDownload} />
    </div>
  </div>
);

/** Narrows a stack to a service, or a service to a task. */
export function TaskChoice({ source, subject }: { source: LogSource; subject: LogSubject }) {
  const isStack = source.kind === 'stack';
  const [name, options] = isStack
    ? [
        'service',
        services.all().flatMap((each) => (each.stack === source.name ? [[each.name, each.name] as const] : [])),
      ]
    : [
        'task',
        tasksOfService(serviceNamed(subject.service)?.id ?? '').map((task) => [task.id, nameOfTask(task)] as const),
      ];
  const chosen = source.kind === 'task' ? source.name : '';
  if (chosen && !options.some(([id]) => id === chosen)) options.push([chosen, `${subject.title} (ended)`]);
  if (!isStack && !subject.service) return null;
  return (
    <select
      class="logs-narrow"
      aria-label={isStack ? 'Service' : 'Task'}
      value={chosen}
      onChange={({ currentTarget }) => go(addressWith({ service: subject.service, [name]: currentTarget.value }))}
    >
      <option value="">All {name}s</option>
      {options
        .sort(([, a], [, b]) => naturalOrder(a, b))
        .map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
    </select>
  );
}
