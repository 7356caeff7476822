import type { JSX } from 'preact';
import { Ago, PathLink } from '../components';
import { countText } from '../count-text';
import { escapeInvisible } from '../invisible-characters';
import { shortPath } from '../locks/short-path';
import { hashOf } from '../route';
import { useShowMore } from '../show-more';
import { nameOf } from '../tree/paths';
import { UserText } from '../user-text';
import type { Instance, Service } from './services-among';

const INSTANCES_SHOWN = 20;

/** One service and the table of its instances. */
export function ServiceSection({ service: { path, instances } }: { readonly service: Service }): JSX.Element {
  const { shown, more } = useShowMore(instances, INSTANCES_SHOWN);
  return (
    <section class="service" aria-label={escapeInvisible(path)}>
      <h2>
        <PathLink path={path} />{' '}
        <span class={`state is-${instances.length === 0 ? 'warning' : 'good'}`}>
          {instances.length === 0 ? 'no instances' : countText(instances.length, 'instance')}
        </span>
      </h2>
      {instances.length > 0 && (
        <table class="cards instances">
          <thead>
            <tr>
              {['Address', 'Metadata', 'Registered', 'Session', 'Znode'].map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map((instance) => (
              <InstanceRow key={instance.path} instance={instance} />
            ))}
          </tbody>
        </table>
      )}
      {more}
    </section>
  );
}

function InstanceRow({ instance: { path, address, metadata, stat } }: { readonly instance: Instance }): JSX.Element {
  const sessionId = stat?.ownerSessionId ?? '0';
  return (
    <tr>
      <td data-label="Address">
        {address === '' ? (
          <span class="faint">{stat === null ? 'no permission to read' : 'unknown'}</span>
        ) : (
          <span class="mono">
            <UserText text={address} />
          </span>
        )}
      </td>
      <td data-label="Metadata">
        <span class="metadata">
          {metadata.length === 0 && <span class="faint">–</span>}
          {metadata.map(([name, value], at) => (
            <span key={at} class="mono">
              {name !== '' && (
                <span class="faint">
                  <UserText text={name} />
                  {': '}
                </span>
              )}
              <UserText text={value} />
            </span>
          ))}
        </span>
      </td>
      <td data-label="Registered">{stat === null ? '–' : <Ago ms={stat.ctimeMs} />}</td>
      <td data-label="Session">{sessionId === '0' ? '–' : <a href={hashOf('sessions', `/${sessionId}`)}>{sessionId}</a>}</td>
      <td data-label="Znode">
        <a class="path" href={hashOf('tree', path)} title={escapeInvisible(path)}>
          <UserText text={nameOf(shortPath(path))} />
        </a>
      </td>
    </tr>
  );
}
