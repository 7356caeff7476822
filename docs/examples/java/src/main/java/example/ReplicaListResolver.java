package example;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.StatusOr;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.List;

/** Resolves targets such as {@code replicas:///a:7410,b:7410,c:7410}. Host names are looked up once per channel. */
public final class ReplicaListResolver extends NameResolverProvider {
    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!getDefaultScheme().equals(target.getScheme())) {
            return null;
        }
        List<String> endpoints = Arrays.asList(target.getPath().substring(1).split(","));
        return new NameResolver() {
            @Override
            public String getServiceAuthority() {
                return endpoints.get(0);
            }

            @Override
            public void start(Listener2 listener) {
                args.getOffloadExecutor().execute(() -> {
                    var addresses = endpoints.stream().map(ReplicaListResolver::resolve).toList();
                    listener.onResult(ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(addresses)).build());
                });
            }

            @Override
            public void shutdown() {}
        };
    }

    private static EquivalentAddressGroup resolve(String endpoint) {
        URI uri = URI.create("//" + endpoint);
        return new EquivalentAddressGroup(
                new InetSocketAddress(uri.getHost(), uri.getPort()),
                Attributes.newBuilder().set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, endpoint).build());
    }

    @Override
    public String getDefaultScheme() {
        return "replicas";
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** Lower than the priority of DNS, which thus remains the default for targets without a scheme. */
    @Override
    protected int priority() {
        return 0;
    }
}
