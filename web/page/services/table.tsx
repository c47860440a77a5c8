/** The table of services. */
import './table.css';
import type { ServiceSummary } from '../../protocol/picture.js';
import { urls } from '../router.js';
import { listServiceTasks } from '../link/cluster.js';
import { TaskCells } from '../ui/cells.js';
import { isJob, getServiceStatus } from '../ui/object-status.js';
import { StatusBadge, Tag } from '../ui/status.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';

interface CellProps {
  service: ServiceSummary;
}

/** `TaskCells` draws a small coloured square for each task, up to this many. */
const TASK_SQUARES_MAX = 5;
const PORTS_MAX = 2;

const MODE_TAGS: Record<ServiceSummary['mode'], string> = {
  replicated: '',
  global: 'global',
  replicated_job: 'job',
  global_job: 'global job',
};

const NameCell = ({ service: { name, mode } }: CellProps) => (
  <span class="services-name">
    <a class="name" href={urls.service(name)}>
      {name}
    </a>
    {MODE_TAGS[mode] && <Tag>{MODE_TAGS[mode]}</Tag>}
  </span>
);

const StateCell = ({ service }: CellProps) => <StatusBadge {...getServiceStatus(service)} />;

const TasksCell = ({ service }: CellProps) => (
  <span class="services-tasks">
    <span>
      {service.up}/{service.wanted}
      {isJob(service) && <span class="soft wide-only"> done</span>}
    </span>
    <span class="wide-only">
      <TaskCells tasks={listServiceTasks(service.id)} maxCells={TASK_SQUARES_MAX} />
    </span>
  </span>
);

/** Shows only the image's name and tag, since the registry would push them out of the column. */
const ImageCell = ({ service: { image } }: CellProps) => (
  <div class="code soft clip" title={image}>
    {image.slice(image.lastIndexOf('/') + 1)}
  </div>
);

/** Shows the host names of the service's HTTP routes, and its published ports. */
function AddressesCell({ service: { hosts, ports } }: CellProps) {
  const addresses = [...hosts, ...ports.map((port) => port.replace(/\/tcp$/, ''))];
  const shown = addresses.slice(0, hosts.length > 0 ? 1 : PORTS_MAX);
  return (
    <div class="services-name code soft" title={addresses.join(', ')}>
      <span class="clip">{shown.join(', ')}</span>
      {addresses.length > shown.length && <span class="services-rest">{`+${addresses.length - shown.length}`}</span>}
    </div>
  );
}

const StackCell = ({ service: { stack } }: CellProps) => (
  <div class="soft clip">{stack && <a href={urls.stack(stack)}>{stack}</a>}</div>
);

/** Each cell is a component, so that a change of one service re-renders only that service's row. */
const COLUMNS: readonly DataTableColumn<ServiceSummary>[] = [
  { header: 'Service', cell: (service) => <NameCell service={service} /> },
  { header: 'State', class: 'services-state', cell: (service) => <StateCell service={service} /> },
  { header: 'Tasks', class: 'services-count', cell: (service) => <TasksCell service={service} /> },
  { header: 'Image', class: 'services-more services-image', cell: (service) => <ImageCell service={service} /> },
  {
    header: 'Routes and ports',
    class: 'services-more services-addresses',
    cell: (service) => <AddressesCell service={service} />,
  },
  { header: 'Stack', class: 'services-more services-short', cell: (service) => <StackCell service={service} /> },
];

/** Keeps the order of `services`. Render it inside a `Card` with `isFlush`. */
export const ServiceTable = ({ services }: { services: readonly ServiceSummary[] }) => (
  <div class="services-table">
    <DataTable label="Services" columns={COLUMNS} rows={services} getKey={({ id }) => id} />
  </div>
);
