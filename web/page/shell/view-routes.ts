/** The web UI's routing table: each view (screen) with its URL path and its navigation entry. */
import {
  Activity,
  Archive,
  Bell,
  Boxes,
  Globe,
  HardDrive,
  History,
  KeyRound,
  Layers,
  LayoutGrid,
  Network,
  ScrollText,
  Server,
  Upload,
  type LucideIcon,
} from 'lucide-preact';
import type { Role } from '../../protocol/messages.js';
import type { ComponentType } from 'preact';
import { lazy } from '../ui/lazy.js';
import { NowView } from '../now/now.js';

export interface ViewRoute {
  path: string;
  title: string;
  icon: LucideIcon;
  /** The navigation lists the views of one group together. */
  group: 'watch' | 'objects' | 'manage';
  /** Whether the view appears in the bottom bar on a phone. */
  isMain?: true;
  /** The lowest role that may open the view. By default, every role may. */
  requiredRole?: Role;
  view: ComponentType;
  /** The view of a single object, at `path/NAME`. */
  detail?: ComponentType<{ name: string }>;
}

export const VIEW_ROUTES: readonly ViewRoute[] = [
  { path: '/', title: 'Now', icon: Activity, group: 'watch', isMain: true, view: NowView },
  {
    path: '/map',
    title: 'Map',
    icon: LayoutGrid,
    group: 'watch',
    isMain: true,
    view: lazy(async () => (await import('../map/map.js')).MapView),
  },
  {
    path: '/timeline',
    title: 'Timeline',
    icon: History,
    group: 'watch',
    isMain: true,
    view: lazy(async () => (await import('../timeline/timeline.js')).TimelineView),
  },
  {
    path: '/logs',
    title: 'Logs',
    icon: ScrollText,
    group: 'watch',
    view: lazy(async () => (await import('../logs/logs.js')).LogsView),
  },
  {
    path: '/services',
    title: 'Services',
    icon: Boxes,
    group: 'objects',
    isMain: true,
    view: lazy(async () => (await import('../services/services.js')).ServicesView),
    detail: lazy(async () => (await import('../services/service.js')).ServiceView),
  },
  {
    path: '/stacks',
    title: 'Stacks',
    icon: Layers,
    group: 'objects',
    view: lazy(async () => (await import('../stacks/stacks.js')).StacksView),
    detail: lazy(async () => (await import('../stacks/stack.js')).StackView),
  },
  {
    path: '/routes',
    title: 'Routes',
    icon: Globe,
    group: 'objects',
    view: lazy(async () => (await import('../routes/routes.js')).RoutesView),
  },
  {
    path: '/nodes',
    title: 'Nodes',
    icon: Server,
    group: 'objects',
    view: lazy(async () => (await import('../nodes/nodes.js')).NodesView),
    detail: lazy(async () => (await import('../nodes/node.js')).NodeView),
  },
  {
    path: '/networks',
    title: 'Networks',
    icon: Network,
    group: 'objects',
    view: lazy(async () => (await import('../networks/networks.js')).NetworksView),
    detail: lazy(async () => (await import('../networks/network.js')).NetworkView),
  },
  {
    path: '/volumes',
    title: 'Volumes',
    icon: HardDrive,
    group: 'objects',
    view: lazy(async () => (await import('../volumes/volumes.js')).VolumesView),
    detail: lazy(async () => (await import('../volumes/volume.js')).VolumeView),
  },
  {
    path: '/backup-sets',
    title: 'Backup sets',
    icon: Archive,
    group: 'objects',
    view: lazy(async () => (await import('../backup-sets/backup-sets.js')).BackupSetsView),
  },
  {
    path: '/deploy',
    title: 'Deploy',
    icon: Upload,
    group: 'manage',
    requiredRole: 'deploy',
    view: lazy(async () => (await import('../deploy/deploy.js')).DeployView),
  },
  {
    path: '/alerts',
    title: 'Alerts',
    icon: Bell,
    group: 'manage',
    view: lazy(async () => (await import('../alerts/alerts.js')).AlertsView),
  },
  {
    path: '/access',
    title: 'Access',
    icon: KeyRound,
    group: 'manage',
    requiredRole: 'admin',
    view: lazy(async () => (await import('../access/access.js')).AccessView),
  },
];

/** Returns undefined if no view has this path. */
export function matchViewRoute(path: string): { route: ViewRoute; name?: string } | undefined {
  const [, first = '', name = '', extraSegment] = path.split('/');
  const route = VIEW_ROUTES.find((candidate) => candidate.path === `/${first}`);
  if (!route || name === '') return route && { route };
  try {
    return route.detail && !extraSegment ? { route, name: decodeURIComponent(name) } : undefined;
  } catch {
    return undefined; // the percent-encoding is not valid UTF-8
  }
}
