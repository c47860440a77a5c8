/** The controls of the log view. They only change the URL, from which the view reads its options. */
import { CaseSensitive, Clock, Download, Regex, TextWrap, type LucideIcon } from 'lucide-preact';
import { naturalOrder } from '../../../lib/human.js';
import type { LogSource, LogSubject } from '../../protocol/logs.js';
import { addressWith, go, setParams } from '../address.js';
import { nameOfTask, serviceNamed, services, tasksOfService } from '../link/cluster.js';
import { Button, Choice } from '../ui/button.js';
import { Filter } from '../ui/table.js';
import { chosenKind, isOn, KINDS, toggle, type Switch } from './choices.js';

const Toggle = ({ name, icon, label }: { name: Switch; icon: LucideIcon; label: string }) => (
  <Button look="quiet" icon={icon} label={label} aria-pressed={isOn(name)} onClick={() => toggle(name)} />
);

/** `onSearch` is called when the user presses Enter. */
export const SearchField = ({ onSearch }: { onSearch: () => void }) => (
  <div
    class="logs-search"
    role="search"
    onKeyDown={({ key, target }) => key === 'Enter' && target instanceof HTMLInputElement && onSearch()}
  >
    <Filter label={isOn('regex') ? 'Search by regular expression' : 'Search the kept lines'} />
    <Toggle name="case" icon={CaseSensitive} label="Match case" />
    <Toggle name="regex" icon={Regex} label="Regular expression" />
  </div>
);

export const KindChoice = () => (
  <Choice
    label="Lines to show"
    value={chosenKind()}
    options={KINDS.filter(([kind]) => kind !== 'stderr' || !isOn('requests'))}
    onChange={(only) => setParams({ only })}
  />
);

export const Switches = ({ onDownload }: { onDownload: () => void }) => (
  <div class="logs-switches">
    <Toggle name="times" icon={Clock} label="Show times" />
    <Toggle name="wrap" icon={TextWrap} label="Wrap long lines" />
    <Button look="quiet" icon={Download} label="Download these lines" onClick={onDownload} />
  </div>
);

export const RequestsChoice = () => (
  <Choice
    label="Log to show"
    value={isOn('requests')}
    options={[
      [false, 'Output'],
      [true, 'Requests'],
    ]}
    onChange={(isChosen) => go(addressWith({ requests: isChosen ? 'on' : undefined, only: undefined }))}
  />
);

/** Narrows the log of a stack to one service, or the log of a service to one task. */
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
  if (options.length === 0 || (!isStack && (!subject.service || isOn('requests')))) return null;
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
