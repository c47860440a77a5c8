/** The table of services. */
import './table.css';
import type { ServiceSummary } from '../../protocol/picture.js';
import { to } from '../address.js';
import { tasksOfService } from '../link/cluster.js';
import { Cells } from '../ui/cells.js';
import { isJob, standingOfService } from '../ui/standing.js';
import { Status, Tag } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';

interface Of {
  service: ServiceSummary;
}

const CELLS_MAX = 5;
const PORTS_MAX = 2;

const MODES: Record<ServiceSummary['mode'], string> = {
  replicated: '',
  global: 'global',
  replicated_job: 'job',
  global_job: 'global job',
};

const Name = ({ service: { name, mode } }: Of) => (
  <span class="services-name">
    <a class="name" href={to.service(name)}>
      {name}
    </a>
    {MODES[mode] && <Tag>{MODES[mode]}</Tag>}
  </span>
);

const Standing = ({ service }: Of) => <Status {...standingOfService(service)} />;

const Tasks = ({ service }: Of) => (
  <span class="services-tasks">
    <span>
      {service.up}/{service.wanted}
      {isJob(service) && <span class="soft wide-only"> done</span>}
    </span>
    <span class="wide-only">
      <Cells tasks={tasksOfService(service.id)} most={CELLS_MAX} />
    </span>
  </span>
);

/** Shows only the image's name and tag, since the registry would push them out of the column. */
const Image = ({ service: { image } }: Of) => (
  <div class="code soft clip" title={image}>
    {image.slice(image.lastIndexOf('/') + 1)}
  </div>
);

function Addresses({ service: { hosts, ports } }: Of) {
  const all = [...hosts, ...ports.map((port) => port.replace(/\/tcp$/, ''))];
  const shown = all.slice(0, hosts.length > 0 ? 1 : PORTS_MAX);
  return (
    <div class="services-name code soft" title={all.join(', ')}>
      <span class="clip">{shown.join(', ')}</span>
      {all.length > shown.length && <span class="services-rest">{`+${all.length - shown.length}`}</span>}
    </div>
  );
}

const Stack = ({ service: { stack } }: Of) => (
  <div class="soft clip">{stack && <a href={to.stack(stack)}>{stack}</a>}</div>
);

/** Each cell is a component, so that a change of one service re-renders only that service's row. */
const COLUMNS: readonly Column<ServiceSummary>[] = [
  { header: 'Service', cell: (service) => <Name service={service} /> },
  { header: 'State', class: 'services-state', cell: (service) => <Standing service={service} /> },
  { header: 'Tasks', class: 'services-count', cell: (service) => <Tasks service={service} /> },
  { header: 'Image', class: 'services-more services-image', cell: (service) => <Image service={service} /> },
  {
    header: 'Routes and ports',
    class: 'services-more services-addresses',
    cell: (service) => <Addresses service={service} />,
  },
  { header: 'Stack', class: 'services-more services-short', cell: (service) => <Stack service={service} /> },
];

/** Keeps the order of `services`. Render it inside a `Card` with `isFlush`. */
export const ServiceTable = ({ services }: { services: readonly ServiceSummary[] }) => (
  <div class="services-table">
    <Table label="Services" columns={COLUMNS} rows={services} keyOf={({ id }) => id} />
  </div>
);
