package grovekeeper;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import grovekeeper.GroveException.Code;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.Arrays;

/** An error as the retry rules see it. {@code part} is -1 except for a failed multi. */
record Failure(Code code, String path, String detail, boolean isRetryable, long retryAfterMs, long zxid, int part) {
    static final Failure CLOSED = of(Code.CLOSED, "", "the client or the watch is closed; open a new one");
    /** A replica sends this trailer exactly if a retry can help. */
    static final Metadata.Key<String> RETRY_AFTER_MS =
            Metadata.Key.of("grove-retry-after-ms", Metadata.ASCII_STRING_MARSHALLER);

    private static final String MISSING = "the znode or its parent does not exist";

    static Failure of(Code code, String path, String detail) {
        return new Failure(code, path, detail, isTransient(code), 0, 0, -1);
    }

    /** Decodes the status of a failed call. Its details are absent if it comes from gRPC itself or from a proxy. */
    static Failure decode(Status status, Metadata trailers, Chroot chroot) {
        ErrorInfo info = null;
        try {
            for (Any detail :
                    StatusProto.fromStatusAndTrailers(status, trailers).getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    info = detail.unpack(ErrorInfo.class);
                }
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            info = null;
        }
        String message = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        if (info == null || !info.getDomain().equals("grove")) {
            for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
                message += ": " + cause;
            }
            return of(codeOf(status.getCode()), "", message);
        }
        String reason = info.getReason();
        String path = info.getMetadataOrDefault("path", "");
        Code code = Arrays.stream(Code.values())
                .filter(each -> each.name().equals(reason))
                .findAny()
                .orElse(Code.OTHER);
        String prefix = code + (path.isEmpty() ? "" : ": " + path);
        String detail =
                message.startsWith(prefix) ? message.substring(prefix.length()).replaceFirst("^: ", "") : message;
        if (code == Code.NONODE && !chroot.root().isEmpty()) {
            detail = (detail.isEmpty() ? MISSING : detail) + "; paths are relative to the chroot " + chroot.root();
        }
        String delayMs = trailers.get(RETRY_AFTER_MS);
        long zxid = Long.parseLong(info.getMetadataOrDefault("zxid", "0"));
        int part = Integer.parseInt(info.getMetadataOrDefault("part", "-1"));
        return new Failure(
                code,
                chroot.relative(path),
                detail,
                delayMs != null,
                delayMs == null ? 0 : Long.parseLong(delayMs),
                zxid,
                part);
    }

    private static Code codeOf(Status.Code status) {
        return switch (status) {
            case UNIMPLEMENTED -> Code.UNIMPLEMENTED;
            case UNAUTHENTICATED -> Code.AUTHFAILED;
            case PERMISSION_DENIED -> Code.NOAUTH;
            case RESOURCE_EXHAUSTED -> Code.DATATOOLARGE;
            default -> Code.CONNECTIONLOSS;
        };
    }

    private static boolean isTransient(Code code) {
        return switch (code) {
            case CONNECTIONLOSS, OUTCOMEUNKNOWN, OPERATIONTIMEOUT, THROTTLEDOP -> true;
            default -> false;
        };
    }

    Failure withDetail(String text) {
        return new Failure(code, path, text, isRetryable, retryAfterMs, zxid, part);
    }

    /** Returns true if an attempt of a write that has ended with this error may still take effect. */
    boolean leavesOutcomeOpen() {
        return code == Code.TIMEOUT || code == Code.CLOSED || (isTransient(code) && code != Code.THROTTLEDOP);
    }

    /** Returns true for an error of the operation itself. Other errors say nothing about a write's earlier attempts. */
    boolean isDefinite() {
        return switch (code) {
            case AUTHFAILED, NOAUTH, SESSIONEXPIRED, WRONGCLUSTER, NOTREADONLY, TIMEOUT, CLOSED, OTHER -> false;
            default -> !isTransient(code);
        };
    }

    @Override
    public String toString() {
        String text = !detail.isEmpty()
                ? detail
                : switch (code) {
                    case NONODE -> MISSING + "; check the path";
                    case NODEEXISTS -> "the znode already exists; use put to create or update it";
                    case BADVERSION -> "the znode has changed; read it again, or use update";
                    case NOTEMPTY -> "the znode has children; delete them first, or use deleteSubtree";
                    case NOAUTH -> "permission denied; check the credentials, the ACL and the access policy";
                    case LOCKEXPIRED ->
                        "the client's locks expired before the write arrived; stop the work, and close them";
                    default -> "see Grove's error reference";
                };
        return code + (path.isEmpty() ? "" : ": " + path) + ": " + text;
    }
}
