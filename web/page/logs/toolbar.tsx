/** The controls of the log view. They only change the URL, from which the view reads its options. */
import { CaseSensitive, Clock, Download, Regex, TextWrap, type LucideIcon } from 'lucide-preact';
import { compareNaturally } from '../../../lib/human.js';
import type { LogSource, LogSubject } from '../../protocol/logs.js';
import { buildUrlWithParams, navigate, setQueryParams } from '../router.js';
import { formatTaskName, findServiceByName, services, listServiceTasks } from '../link/cluster.js';
import { Button, SegmentedControl } from '../ui/button.js';
import { FilterInput } from '../ui/table.js';
import { getLineFilter, isToggleOn, LINE_FILTERS, flipToggle, type LogToggle } from './url-options.js';

const Toggle = ({ name, icon, label }: { name: LogToggle; icon: LucideIcon; label: string }) => (
  <Button variant="quiet" icon={icon} label={label} aria-pressed={isToggleOn(name)} onClick={() => flipToggle(name)} />
);

/**
 * Searches the log lines that the nodes have stored on disk ("kept"). `onSearch` is called when the user presses Enter.
 */
export const SearchField = ({ onSearch }: { onSearch: () => void }) => (
  <div
    class="logs-search"
    role="search"
    onKeyDown={({ key, target }) => key === 'Enter' && target instanceof HTMLInputElement && onSearch()}
  >
    <FilterInput label={isToggleOn('regex') ? 'Search by regular expression' : 'Search the kept lines'} />
    <Toggle name="case" icon={CaseSensitive} label="Match case" />
    <Toggle name="regex" icon={Regex} label="Regular expression" />
  </div>
);

/** Chooses which lines to show. The log of HTTP requests has no stderr, so that option is left out there. */
export const LineFilterControl = () => (
  <SegmentedControl
    label="Lines to show"
    value={getLineFilter()}
    options={LINE_FILTERS.filter(([kind]) => kind !== 'stderr' || !isToggleOn('requests'))}
    onChange={(only) => setQueryParams({ only })}
  />
);

export const DisplayControls = ({ onDownload }: { onDownload: () => void }) => (
  <div class="logs-switches">
    <Toggle name="times" icon={Clock} label="Show times" />
    <Toggle name="wrap" icon={TextWrap} label="Wrap long lines" />
    <Button variant="quiet" icon={Download} label="Download these lines" onClick={onDownload} />
  </div>
);

/** Switches between the tasks' output and the reverse proxy's log of HTTP requests. */
export const LogTypeControl = () => (
  <SegmentedControl
    label="Log to show"
    value={isToggleOn('requests')}
    options={[
      [false, 'Output'],
      [true, 'Requests'],
    ]}
    onChange={(showRequests) =>
      navigate(buildUrlWithParams({ requests: showRequests ? 'on' : undefined, only: undefined }))
    }
  />
);

/**
 * Narrows the log of a stack to one service, or the log of a service to one task. `source` is what the URL selects, and
 * `subject` is the server's description of it.
 */
export function SourceSelect({ source, subject }: { source: LogSource; subject: LogSubject }) {
  const isStack = source.kind === 'stack';
  const [name, options] = isStack
    ? [
        'service',
        services
          .list()
          .flatMap((service) => (service.stack === source.name ? [[service.name, service.name] as const] : [])),
      ]
    : [
        'task',
        listServiceTasks(findServiceByName(subject.service)?.id ?? '').map(
          (task) => [task.id, formatTaskName(task)] as const,
        ),
      ];
  const selected = source.kind === 'task' ? source.name : '';
  if (selected && !options.some(([id]) => id === selected)) options.push([selected, `${subject.title} (ended)`]);
  if (options.length === 0 || (!isStack && (!subject.service || isToggleOn('requests')))) return null;
  return (
    <select
      class="logs-narrow"
      aria-label={isStack ? 'Service' : 'Task'}
      value={selected}
      onChange={({ currentTarget }) =>
        navigate(buildUrlWithParams({ service: subject.service, [name]: currentTarget.value }))
      }
    >
      <option value="">All {name}s</option>
      {options
        .sort(([, a], [, b]) => compareNaturally(a, b))
        .map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
    </select>
  );
}
