/**
 * The web UI's navigation, with a link for each view (`ViewRoute`): a sidebar on wide screens. On a phone it is a
 * bottom bar, and the sidebar opens on request.
 */
import { LogOut, Menu, Moon, Search, Sun } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { currentPath } from '../router.js';
import { health } from '../link/cluster.js';
import { signOutAndReconnect, hasRole, session } from '../link/connection.js';
import { isDark, toggleTheme } from '../style/theme.js';
import { Button } from '../ui/button.js';
import { getProblemTone } from '../ui/object-status.js';
import { Notice } from '../ui/status.js';
import { formatCount } from '../ui/format.js';
import { isFinderOpen } from '../finder/host.js';
import { Logo } from './logo.js';
import { matchViewRoute, VIEW_ROUTES, type ViewRoute } from './view-routes.js';

export function Navigation() {
  const sidebar = useRef<HTMLElement>(null);
  const routes = VIEW_ROUTES.filter(({ requiredRole = 'view' }) => hasRole(requiredRole));
  const closeAfterChoice = ({ target }: MouseEvent): void => {
    if (target instanceof Element && target.closest('a, .find')) sidebar.current?.togglePopover(false);
  };
  return (
    <>
      <nav ref={sidebar} id="side" class="side" popover="auto" aria-label="Views" onClick={closeAfterChoice}>
        <a class="brand" href="/">
          <Logo />
          swarm-ts
        </a>
        <button
          type="button"
          class="find"
          aria-keyshortcuts="Control+K Meta+K"
          onClick={() => (isFinderOpen.value = true)}
        >
          <Search />
          Find
          <kbd class="push wide-only" aria-hidden="true">
            {/Mac/.test(navigator.userAgent) ? '⌘ K' : 'Ctrl K'}
          </kbd>
        </button>
        {[...Map.groupBy(routes, ({ group }) => group)].map(([group, members]) => (
          <ul key={group}>
            {members.map((route) => (
              <li key={route.path}>
                <NavLink route={route} />
              </li>
            ))}
          </ul>
        ))}
        <UserMenu />
      </nav>
      <nav class="bar narrow-only" aria-label="Main views">
        {routes.map((route) => route.isMain && <NavLink key={route.path} route={route} />)}
        <button type="button" class="entry" popoverTarget="side">
          <Menu />
          More
        </button>
      </nav>
    </>
  );
}

/** The link to the start view shows the number of open problems (`troubles`, the most severe first). */
function NavLink({ route }: { route: ViewRoute }) {
  const problemGroups = route.path === '/' ? (health.value?.troubles ?? []) : [];
  return (
    <a
      class="entry"
      href={route.path}
      aria-current={matchViewRoute(currentPath.value)?.route === route ? 'page' : undefined}
    >
      <route.icon />
      {route.title}
      {problemGroups[0] && (
        <span
          class="count"
          data-tone={getProblemTone(problemGroups[0])}
          role="img"
          aria-label={formatCount(problemGroups.length, 'problem')}
        >
          {problemGroups.length}
        </span>
      )}
    </a>
  );
}

function UserMenu() {
  const [failure, setFailure] = useState<string>();
  const { name, role, host, version } = session.value ?? {};
  return (
    <div class="user">
      {failure && <Notice tone="warn">You are still signed in: {failure}.</Notice>}
      <div class="user-line">
        <div class="clip" title={`Served by ${host}, version ${version}`}>
          <div class="name clip">{name}</div>
          <div class="soft clip">
            {role} · {host}
          </div>
        </div>
        <Button
          variant="quiet"
          icon={isDark.value ? Sun : Moon}
          label={isDark.value ? 'Use light colours' : 'Use dark colours'}
          onClick={toggleTheme}
        />
        <Button
          variant="quiet"
          icon={LogOut}
          label="Sign out"
          onClick={() => void signOutAndReconnect().then(setFailure)}
        />
      </div>
    </div>
  );
}
