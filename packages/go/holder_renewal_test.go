package grove_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"grovekeeper.example/grove"
	pb "grovekeeper.example/grove/grovev1"
)

// relay forwards calls to the shared replica. While isRefusing is true, it ends every session stream at its next frame.
type relay struct {
	pb.UnimplementedCoordinationServiceServer
	pb.UnimplementedRecipeServiceServer
	recipes    pb.RecipeServiceClient
	upstream   pb.CoordinationServiceClient
	isRefusing atomic.Bool
}

func (r *relay) GetServerInfo(ctx context.Context, request *pb.GetServerInfoRequest) (*pb.GetServerInfoResponse, error) {
	return r.upstream.GetServerInfo(ctx, request)
}

func (r *relay) WhoAmI(ctx context.Context, request *pb.WhoAmIRequest) (*pb.WhoAmIResponse, error) {
	return r.upstream.WhoAmI(ctx, request)
}

func (r *relay) KeepAlive(ctx context.Context, request *pb.KeepAliveRequest) (*pb.KeepAliveResponse, error) {
	return r.upstream.KeepAlive(ctx, request)
}

func (r *relay) CloseSession(ctx context.Context, request *pb.CloseSessionRequest) (*pb.CloseSessionResponse, error) {
	return r.upstream.CloseSession(ctx, request)
}

func (r *relay) Hold(ctx context.Context, request *pb.HoldRequest) (*pb.HoldResponse, error) {
	return r.recipes.Hold(ctx, request)
}

func (r *relay) Session(client grpc.BidiStreamingServer[pb.SessionRequest, pb.SessionResponse]) error {
	server, err := r.upstream.Session(client.Context())
	if err != nil {
		return err
	}
	go func() {
		for frame, err := server.Recv(); err == nil && client.Send(frame) == nil; frame, err = server.Recv() {
		}
	}()
	for frame, err := client.Recv(); err == nil && !r.isRefusing.Load() && server.Send(frame) == nil; frame, err = client.Recv() {
	}
	return status.Error(codes.Unavailable, "the stream was refused")
}

func TestLockIsKeptWhileNoAttachSucceeds(t *testing.T) {
	t.Parallel()
	channel := must(grpc.NewClient(replica.Endpoints[0], grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer channel.Close()
	listener, server := must(net.Listen("tcp", "127.0.0.1:0")), grpc.NewServer()
	endpoint := &relay{upstream: pb.NewCoordinationServiceClient(channel), recipes: pb.NewRecipeServiceClient(channel)}
	pb.RegisterCoordinationServiceServer(server, endpoint)
	pb.RegisterRecipeServiceServer(server, endpoint)
	go server.Serve(listener)
	defer server.Stop()
	client := must(grove.Connect(t.Context(), grove.Config{Endpoints: []string{listener.Addr().String()}, SessionTimeout: 4 * time.Second}))
	defer client.Close()
	lock := must(client.Lock(t.Context(), "/renewed"))
	endpoint.isRefusing.Store(true)
	time.Sleep(5 * time.Second)
	endpoint.isRefusing.Store(false)
	expect(t, lock.Unlock(), nil)
}
