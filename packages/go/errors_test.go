package grove

import (
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestANilOptionHasNoEffect(t *testing.T) {
	if o := collect([]LockOption{nil, Permits(2)}); o.permits != 2 {
		t.Fatalf("got %+v", o)
	}
}

func TestAnErrorWithoutAMessageNamesTheRemedy(t *testing.T) {
	info := &errdetails.ErrorInfo{Domain: "grove", Reason: "QUOTAEXCEEDED", Metadata: map[string]string{"path": "/q"}}
	s, err := status.New(codes.ResourceExhausted, "QUOTAEXCEEDED: /q").WithDetails(info)
	if err != nil {
		t.Fatal(err)
	}
	want := `grove: QUOTAEXCEEDED "/q": the write would exceed a hard quota; delete data, or raise the quota`
	if got := decodeError(s.Err(), "replica:7410", "/q").Error(); got != want {
		t.Fatalf("got %s", got)
	}
}
