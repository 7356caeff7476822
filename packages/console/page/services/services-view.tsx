import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { readStored, writeStored } from '../browser-storage';
import { ErrorNote } from '../components';
import { countText } from '../count-text';
import { formatCount } from '../human';
import { QueueLink } from '../queue-view';
import { go } from '../route';
import { useShowMore } from '../show-more';
import { PathText } from '../user-text';
import { OtherServices } from './other-services';
import { ServiceSection } from './service-section';
import { filterServices, type Service } from './services-among';
import { useServices } from './use-services';

const ROOT_KEY = 'grove-services-root';
const DEFAULT_ROOT = '/services';
const SERVICES_SHOWN = 25;

/** The Services view. `subpath` is the path below which services are registered. It defaults to the path that the user entered last. */
export function ServicesView({ subpath }: { readonly subpath: string }): JSX.Element {
  const root = normalized(subpath || (readStored(ROOT_KEY) ?? DEFAULT_ROOT));
  return <ServicesBelow key={root} root={root} />;
}

function normalized(path: string): string {
  return `/${path.replace(/^\/+|\/+$/g, '')}`;
}

function ServicesBelow({ root }: { readonly root: string }): JSX.Element {
  const [typed, setTyped] = useState(root);
  const [search, setSearch] = useState('');
  const { read, error } = useServices(root);
  const services = useMemo(() => filterServices(read?.services ?? [], search), [read, search]);
  const { shown, more } = useShowMore(services, SERVICES_SHOWN);
  const open = (event: Event): void => {
    event.preventDefault();
    const path = normalized(typed.trim() || DEFAULT_ROOT);
    writeStored(ROOT_KEY, path);
    go('services', path);
  };
  const plain = { autocomplete: 'off', autocapitalize: 'off', spellcheck: false } as const;
  return (
    <div class="services-view">
      <div class="service-controls">
        <form onSubmit={open}>
          <label class="field">
            Base path
            <input type="text" name="root" {...plain} value={typed} onInput={(event) => setTyped(event.currentTarget.value)} />
          </label>
          <button type="submit">Show</button>
        </form>
        <label class="field">
          Filter by service, address or metadata
          <input type="search" name="search" {...plain} value={search} onInput={(event) => setSearch(event.currentTarget.value)} />
        </label>
        <output class="faint">{read === null ? (error === null ? 'Loading…' : '') : totalText(services)}</output>
      </div>
      <OtherServices root={root} />
      <ErrorNote error={error} />
      {error !== null && read !== null && <p class="warning">Showing the last known state.</p>}
      {read?.isComplete === false && (
        <p class="warning">{`Only the first ${formatCount(read.znodes)} znodes of this subtree were read. Enter a more specific base path.`}</p>
      )}
      {read !== null && read.unreadable > 0 && (
        <p class="warning">{`You may not read ${countText(read.unreadable, 'znode')} in this subtree, so the list may be incomplete.`}</p>
      )}
      {read?.queues.map((path) => (
        <QueueLink key={path} path={path} />
      ))}
      {read?.services.length === 0 && read.queues.length === 0 && <NoServices root={root} />}
      {read !== null && read.services.length > 0 && services.length === 0 && (
        <p class="faint">No service or instance matches the filter.</p>
      )}
      {shown.map((service) => (
        <ServiceSection key={service.path} service={service} />
      ))}
      {more}
      {read !== null && (
        <p class="faint">
          Only ephemeral znodes count as instances. Persistent znodes are not listed, unless they are in Curator's format.
        </p>
      )}
    </div>
  );
}

function totalText(services: readonly Service[]): string {
  const instances = services.reduce((sum, service) => sum + service.instances.length, 0);
  return `${countText(services.length, 'service')}, ${countText(instances, 'instance')}`;
}

function NoServices({ root }: { readonly root: string }): JSX.Element {
  const example = JSON.stringify(`${root === '/' ? '' : root}/web`);
  return (
    <section class="empty-state">
      <h2>
        No services are registered below <PathText path={root} />
      </h2>
      <p>
        Instances appear here as soon as they register with Grove's discovery recipe or with Curator's ServiceDiscovery. If your services
        use another base path, enter it above. To register an instance in TypeScript:
      </p>
      <pre>
        await grove.register(
        <PathText path={example} />
        {', JSON.stringify({ host: "10.0.0.7", port: 8080 }));'}
      </pre>
    </section>
  );
}
