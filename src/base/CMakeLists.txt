murmur_module(base LIBRARIES Boost::headers ICU::uc compact_enc_det)
